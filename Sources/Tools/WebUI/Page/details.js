// The dialogs of a resource and of a node: their state, and the actions that the user may perform.

import { ask, coalesced, known, on } from "./api.js";
import { applicationOf, failuresOf, flattened, hasFailures, nodeState, nodesOf, primitives, resourceTree } from "./cluster.js";
import { describe, openConstraint } from "./constraints.js";
import { chooseConstraint, mayCreate } from "./create.js";
import { openDialog } from "./dialog.js";
import { $, button, fill, list, make, plural, problem, quiet, table, withCommands } from "./dom.js";
import { openForm } from "./form.js";
import { lastOutput, logButton } from "./log.js";
import { previewButton } from "./preview.js";

let reload;
on("status", () => reload?.());

/** Opens the dialog for the subject that `find` returns, and calls `load` for its buttons and text whenever the subject changes. */
function openDetails(title, find, load) {
  const isOpen = openDialog(title, quiet("Loading…"));
  let shown;
  reload = coalesced(async () => {
    if (!isOpen()) return;
    const subject = find();
    const state = JSON.stringify([subject, known.status.settled, known.status.last_change, known.status.failures, known.status.output]);
    if (state === shown) return;
    shown = state;
    const [choices, body] = subject ? await load(subject).catch((error) => [[], problem(error)]) : [[], quiet(`${title} no longer exists.`)];
    if (!isOpen()) return;
    fill($("choices"), choices);
    fill($("dialog-body"), body);
  });
  reload();
}

export const openNode = (name) => openDetails(name, () => known.status.nodes.find((node) => node.name === name), loadNode);

export function openResource(id) {
  // The rest of the dialog does not wait for the explanation. Its search runs the scheduler many times, so a large cluster does it on request.
  let search = primitives().length <= 50;
  const explanation = make("div", {}, quiet("Loading…"));
  const searchButton = button("What would change this placement?", () => {
    search = searchButton.disabled = true;
    explain();
  });
  const explain = coalesced(async () => fill(explanation, await ask("explain", { resource: id, search }).then(explained, problem), !search && searchButton));
  openDetails(id, () => flattened(resourceTree()).find((item) => item.id === id), (item) => loadResource(item, explanation).finally(explain));
}

const titledList = (title, items = []) => items.length > 0 && [make("h3", {}, title), list(items)];

async function loadNode(node) {
  const { may, services } = await ask("node", { node: node.name });
  const offer = (label, action) => may.includes(action) && previewButton(label, { action, object: node.name });
  const links = known.messaging?.nodes?.find((other) => other.name === node.name)?.links;
  return [[
    may.includes("log") && logButton({ node: node.name }),
    node.standby ? offer("Take out of standby", "online") : offer("Put in standby", "standby"),
    node.maintenance ? offer("End maintenance", "ready") : offer("Begin maintenance", "maintenance"),
    may.includes("restart") && previewButton("Restart its resources", { action: "restart", objects: services }),
  ], [
    make("p", {}, `Status: ${nodeState(node)[1]}, running ${plural(node.resources, "resource")}.`),
    titledList("Fail counts", node.fail_counts?.map((entry) => `${entry.resource}: ${entry.count}`)),
    titledList("Links", links?.map((link) => `${link.number}: ${link.source} to ${link.destination}, ${link.connected ? "up" : "down"}`
      + (link.latency_microseconds ? `, ${(link.latency_microseconds / 1000).toFixed(1)} ms` : ""))),
    titledList("Node attributes", node.attributes?.map((attribute) => `${attribute.name}: ${attribute.value}`)),
  ]];
}

async function loadResource(item, explanation) {
  const outermost = item.owners[0] ?? item;
  // An application's maintenance leaves out its address, which another one may use.
  const maintained = applicationOf(item)?.id === item.id && outermost.kind === "group" ? item : outermost;
  const [permissions, { maintenance }, definition] = await Promise.all([
    ...[outermost, maintained].map(({ id }) => ask("resource", { resource: id })),
    // Orphans and the parts of a bundle have no definition.
    ask("definition", { object: item.id }).catch(() => ({})),
  ]);
  const related = [...item.owners, ...flattened([item])].map((part) => part.id);
  const constraints = known.configuration?.constraints?.filter((constraint) => constraint.resources.some((id) => related.includes(id)));
  const parts = flattened([item]).map((part) => part.id);
  const failures = failuresOf(parts);
  return [[
    definition.may_edit && button("Edit", () => openForm({ object: item.id })),
    permissions.may.includes("log") && logButton({ resource: item.id }),
    actions(item, outermost, { ...permissions, maintenance, maintained }),
    mayCreate("constraints") && button("Add constraint", () => chooseConstraint(outermost.id)),
    definition.may_delete && deletions(item),
  ], [
    failures.length > 0 && make("div", { class: "problem" }, failures.map((line) => make("p", {}, line)), lastOutput(parts)),
    // The explanation repeats the cause of a failure for each node.
    failures.length > 0 ? make("details", {}, make("summary", {}, "Placement"), explanation) : explanation,
    titledList("Constraints", constraints?.map((constraint) =>
      [button(constraint.id, () => openConstraint(constraint.id), { class: "link" }), ": ", describe(constraint)])),
    definition.text && [make("h3", {}, "Definition"), make("pre", {}, definition.text)],
  ]];
}

const isDisabled = (item) => item.instances.some((instance) => instance.target_role === "Stopped");

/** Returns the buttons that control a resource. For a member, they apply to its whole group or clone. */
function actions(item, outermost, { may, moved, maintenance, maintained }) {
  const named = outermost === item || applicationOf(item)?.id === item.id ? "" : ` ${applicationOf(item)?.id ?? outermost.id}`;
  const nodes = nodesOf(item.instances);
  const isMovable = outermost.kind !== "clone" && nodes.length > 0;
  const targets = known.status.nodes.filter((node) => node.state === "online" && !node.standby && !nodes.includes(node.name));
  const offer = (label, action, node) => may.includes(action) &&
    previewButton(label, { action, object: (action.startsWith("maintenance") ? maintained : outermost).id, node });
  return [
    isDisabled(item) && offer(`Start${named}`, "start"),
    (nodes.length > 0 || !isDisabled(item)) && offer(`Stop${named}`, "stop"),
    nodes.length > 0 && item.instances.every((instance) => instance.managed) && offer(`Restart${named}`, "restart"),
    isMovable && targets.map((node) => offer(`Move${named} to ${node.name}`, "move", node.name)),
    moved && offer("Clear move constraints", "clear"),
    hasFailures(item.instances) && offer("Clean up failures", "cleanup"),
    maintenance ? offer(`End maintenance${named && ` of${named}`}`, "maintenance-off") : offer(`Begin maintenance${named && ` of${named}`}`, "maintenance-on"),
  ];
}

function deletions(item) {
  // Members come first: deleting only a container would release them, and its constraints would pass to them.
  const objects = item.kind === "bundle" ? [item.id] : flattened([item]).map((part) => part.id).reverse();
  const askToStop = () => openDialog(item.id,
    make("p", {}, `${item.id} is running. Stop it first, so that the resources that depend on it stop in the right order. Then delete it.`),
    make("footer", {}, previewButton(`Stop ${item.id}`, { action: "stop", object: item.id })));
  return [
    item.kind === "group" && !item.owners.length && previewButton("Ungroup", { action: "delete", objects: [item.id] }),
    item.instances.some((instance) => instance.active && instance.managed)
      ? button("Delete…", askToStop, { class: "danger" }) : previewButton("Delete", { action: "delete", objects }),
  ];
}

function explained(explanation) {
  const { subjects = [], alterations = [], remarks = [] } = explanation ?? {};
  return [
    remarks.map((remark) => make("p", {}, withCommands(remark))),
    subjects.map((part) => [
      make("p", {}, make("strong", {}, `${part.name} ${part.headline}.`)),
      list([...part.place, ...part.actions, ...part.besides]),
      part.nodes.length > 0 && table(["Node", "Reason", "Score"], part.nodes.map((node) =>
        [make(node.chosen ? "strong" : "span", {}, node.node), [node.verdict, reasons(node)], String(node.score ?? "–").replace("INFINITY", "∞")])),
    ]),
    titledList("How to change this", alterations.map((found) => [found.text, ": ", found.result, found.command && [" ", make("code", {}, found.command)]])),
    explanation?.["search-cut-short"] && make("p", {}, "The search for changes was cut short, so there may be more."),
  ];
}

/** Returns the components of a node's score, except those that its verdict already mentions. */
function reasons(node) {
  const terms = node.terms.filter((term) => !node.verdict.includes(term.text));
  return terms.length > 0 && list(terms.map((term) => `${term.amount}: ${term.text}`.replace("INFINITY", "∞")));
}
