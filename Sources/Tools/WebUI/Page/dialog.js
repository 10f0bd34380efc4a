// The modal dialog, and the message that confirms a change.

import { $, button, fill } from "./dom.js";

let generation = 0;
/** The data-key of the element that opened the dialog. A status update may replace the element itself. */
let opener;

/** Opens the dialog or replaces its content. Returns a function that tells whether that content is still shown. */
export function openDialog(title, ...content) {
  $("dialog-title").textContent = title;
  for (const id of ["choices", "preview", "dialog-body"]) fill($(id));
  fill($("dialog-body"), content);
  $("dialog-main").hidden = false;
  $("toast").hidden = true;
  if (!$("dialog").open) {
    opener = document.activeElement.dataset.key;
    $("dialog").showModal();
  }
  $("dialog-close").focus();
  generation++;
  return watchDialog();
}

/** Returns a function that tells whether the dialog still shows its current content. */
export function watchDialog() {
  const current = generation;
  return () => $("dialog").open && current === generation;
}

$("dialog-close").addEventListener("click", () => $("dialog").close());
$("dialog").addEventListener("close", () => {
  if ($("dialog").open) return;
  // A form may contain a password.
  fill($("dialog-body"));
  if (opener && !$("page").contains(document.activeElement)) $("page").querySelector(`[data-key="${CSS.escape(opener)}"]`)?.focus();
});

let toastEnd;

/** Shows a message. One that offers an action or contains warnings stays until it is dismissed or the view changes. */
export function toast(text, warnings, action) {
  const hide = () => { $("toast").hidden = true; };
  fill($("toast"));
  fill($("toast"), [text, ...warnings].join(". "), action, button("✕", hide, { "aria-label": "Dismiss" }));
  $("toast").hidden = false;
  clearTimeout(toastEnd);
  if (!action && !warnings.length) toastEnd = setTimeout(hide, 4000);
}
