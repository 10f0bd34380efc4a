// The list of constraints, and the dialog of one constraint.

import { known, on } from "./api.js";
import { openDialog } from "./dialog.js";
import { $, button, entry, fill, make, matches, pill, plural } from "./dom.js";
import { openForm } from "./form.js";
import { previewButton } from "./preview.js";

/** Describes a simple constraint in words, and any other in crm shell syntax. */
export function describe({ kind, attributes: values, text }) {
  const named = (id, role) => role && role !== "Started" ? `${id} (${role.toLowerCase()})` : id;
  const score = values?.score ?? "";
  const [isNegative, isMandatory] = [score.startsWith("-"), /INFINITY|\d{7}/.test(score)];
  if (kind === "location" && values?.rsc) {
    const verb = !isNegative ? "prefers" : isMandatory ? "never runs on" : "avoids";
    return `${named(values.rsc, values.role)} ${verb} ${values.node} (score ${score})`;
  }
  if (kind === "colocation" && values?.rsc && !values["node-attribute"]) {
    const verb = `${isMandatory ? "must" : "should"}${isNegative ? " not" : ""} run with`;
    return `${named(values.rsc, values["rsc-role"])} ${verb} ${named(values["with-rsc"], values["with-rsc-role"])} (score ${score})`;
  }
  if (kind === "order" && values?.first && !score && values.kind !== "Serialize") {
    const action = values["first-action"] ?? "start";
    return `${action} ${values.first}, then ${values["then-action"] ?? action} ${values.then}${values.kind === "Optional" ? " (optional)" : ""}`;
  }
  return make("code", {}, text);
}

export function openConstraint(id) {
  const constraint = known.configuration.constraints?.find((other) => other.id === id);
  if (!constraint) return;
  openDialog(id, make("p", {}, describe(constraint)), make("h3", {}, "Definition"), make("pre", {}, constraint.text));
  fill($("choices"),
    constraint.may_edit && button("Edit", () => openForm({ object: id })),
    constraint.may_delete && previewButton("Delete", { action: "delete", objects: [id] }));
}

function render() {
  if (known.view !== "constraints" || !known.configuration) return;
  const { constraints = [], error } = known.configuration;
  const selected = constraints.filter((constraint) => matches(constraint.text, $("constraint-search").value));
  fill($("constraint-rows"), selected.map((constraint, index) => make("tr", {},
    make("td", {}, button(constraint.id, () => openConstraint(constraint.id), { class: "link", ...entry(index) })),
    make("td", {}, pill("", constraint.kind)),
    make("td", { class: "wide" }, describe(constraint)))));
  fill($("constraint-count"),
    error?.message ?? (constraints.length ? `${selected.length} of ${plural(constraints.length, "constraint")}` : "No constraints are configured."));
}

on("configuration view", render);
$("constraint-search").addEventListener("input", render);
