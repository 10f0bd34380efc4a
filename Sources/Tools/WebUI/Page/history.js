// The configuration history as diffs, and undo.

import { ask, known, on, publish, refresher } from "./api.js";
import { openDialog } from "./dialog.js";
import { $, button, fill, make, moment, plural, problem, quiet } from "./dom.js";
import { diff, showPreview } from "./preview.js";

const author = (change) => [change.user ?? "unknown user", change.client && `using ${change.client}`, change.node && `on ${change.node}`]
  .filter(Boolean).join(" ");

function undo(number) {
  openDialog(`Undo change ${number}`);
  showPreview("Undo", { action: "undo", change: number });
}

const card = (change) => make("article", { class: "card change" },
  make("header", {},
    make("p", {}, make("strong", {}, `Change ${change.number} `), make("time", {}, moment(change.time)),
      ` · ${change.combined ? "several changes, the last by " : ""}${author(change)}`),
    known.configuration?.may_change && !change.automatic && button("Undo", () => undo(change.number), { "data-key": change.number, "aria-label": `Undo change ${change.number}` })),
  diff(change.difference) || quiet("Only the order or the internal IDs of objects changed."));

async function showOlder() {
  const shown = known.history;
  const page = await ask("history", { newest: shown.older }).catch((error) => ({ error, changes: [], hidden: 0 }));
  if (known.history === shown) publish("history", { ...page, changes: [...shown.changes, ...page.changes], hidden: shown.hidden + page.hidden });
}

on("history configuration", () => {
  if (!known.history) return;
  const { error, changes = [], hidden, older } = known.history;
  fill($("view-history"), changes.map(card), error && problem(error),
    hidden > 0 && quiet(`Your ACLs hide ${plural(hidden, "change")}.`),
    older ? button("Show older changes", showOlder) : !error && quiet("This node has no record of earlier changes."));
});

const refresh = refresher("history");
let retry;

on("view changed", () => { if (known.view === "history") refresh(); });
// A change is announced before it has been written to disk.
on("changed", () => {
  clearTimeout(retry);
  if (known.view === "history") retry = setTimeout(refresh, 2000);
});

// Undoes the change that produced a CIB version.
on("undo", async (version) => {
  const isOpen = openDialog("Undo", quiet("Loading…"));
  const epoch = (text) => text.replace(/\.\d+$/, "");
  try {
    const change = (await ask("history")).changes.find((other) => epoch(other.version) === epoch(version) && !other.combined);
    if (!change) throw new Error("The change is no longer among the latest, or was saved together with another. Look for it under History.");
    if (isOpen()) undo(change.number);
  } catch (error) {
    if (isOpen()) fill($("dialog-body"), problem(error));
  }
});
