// The log of a resource or node, and the last lines of an application that has failed.

import { ask, known } from "./api.js";
import { openDialog } from "./dialog.js";
import { $, button, capitalized, fill, make, problem, quiet } from "./dom.js";

/** Returns the button that shows the log of `{ resource }` or `{ node }`. */
export const logButton = (subject, label = "Show log") => button(label, () => openLog(subject));

async function openLog(subject) {
  const isOpen = openDialog(`Log of ${subject.resource ?? subject.node}`, quiet("Loading…"));
  const { lines = [], remarks = [], error } = await ask("log", subject).catch((error) => ({ error }));
  if (!isOpen()) return;
  const text = make("pre", { class: "scroll", tabindex: 0 }, lines.join("\n"));
  fill($("dialog-body"), error && problem(error), lines.length > 0 && text, remarks.map((remark) => quiet(capitalized(remark.trim()))),
    make("footer", {}, button("Refresh", () => openLog(subject))));
  text.scrollTop = text.scrollHeight;
}

/** Returns what the applications of some resources printed before they failed. Equal output of several nodes is shown once. */
export function lastOutput(ids) {
  const outputs = (known.status.output ?? []).filter((output) => ids.includes(output.resource));
  return outputs.filter((output, index) => index === outputs.findIndex((other) => other.text === output.text)).slice(0, 2).map((output) =>
    make("figure", {}, make("figcaption", { class: "quiet" }, `Last lines of ${output.resource} on ${output.node}`), make("pre", {}, output.text)));
}
