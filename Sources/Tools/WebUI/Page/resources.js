// The list of resources, with search and filters.

import { known, on } from "./api.js";
import { flattened, hasFailures, kindName, nodesOf, resourceState, resourceTree } from "./cluster.js";
import { openResource } from "./details.js";
import { $, button, entry, fill, make, matches, pill, plural } from "./dom.js";

const filters = $("resource-filters").elements;

const states = {
  running: (item) => nodesOf(item.instances).length > 0,
  stopped: (item) => !nodesOf(item.instances).length,
  failed: (item) => hasFailures(item.instances),
  unmanaged: (item) => item.instances.some((instance) => !instance.managed),
};

/** Returns whether a primitive passes the filters. A search also matches the name and kind of its group or clone. */
function isSelected(item) {
  const text = [...item.owners, item].map((part) => `${part.id} ${kindName(part)} ${part.agent ?? ""}`).join(" ");
  return matches(text, filters.search.value) && (states[filters.state.value]?.(item) ?? true)
    && (!filters.node.value || nodesOf(item.instances).includes(filters.node.value));
}

function placement(item) {
  const promoted = nodesOf(item.instances, "Promoted");
  const others = nodesOf(item.instances).filter((node) => !promoted.includes(node)).join(", ");
  if (![item, ...item.owners].some((part) => part.promotable)) return others;
  return [promoted.length > 0 && make("strong", {}, `Promoted: ${promoted.join(", ")} `), others && make("span", {}, `Unpromoted: ${others}`)];
}

const row = (item, index) => make("tr", { class: `depth-${item.owners.length} ${item.agent ? "" : "container"}`, "data-resource": item.id },
  make("td", {}, button(item.id, () => openResource(item.id), { class: "link", ...entry(index) })),
  make("td", {}, pill(...resourceState(item.instances))),
  make("td", { class: "quiet" }, item.agent ?? kindName(item)),
  make("td", { class: "placement" }, placement(item)));

function render() {
  if (known.view !== "resources" || !known.status) return;
  const all = flattened(resourceTree());
  const leaves = all.filter((item) => !item.members.length);
  const selected = leaves.filter(isSelected);
  const shown = new Set(selected.flatMap((item) => [item, ...item.owners]).map((item) => item.id));
  fill($("resource-rows"), all.filter((item) => shown.has(item.id)).map(row));
  fill($("resource-count"), leaves.length ? `${selected.length} of ${plural(leaves.length, "resource")}` : "No resources are configured.");
}

/** Opens the list with the given filters. */
export function showResources({ node = "", state = "" }) {
  [filters.search.value, filters.node.value, filters.state.value] = ["", node, state];
  location.hash = "resources";
}

on("status", ({ nodes }) => fill(filters.node, make("option", { value: "" }, "All nodes"), nodes.map((node) => make("option", {}, node.name))));
on("status view", render);
$("resource-filters").addEventListener("input", render);
$("resource-filters").addEventListener("change", render);
