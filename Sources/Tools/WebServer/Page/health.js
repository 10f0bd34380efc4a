// The summary of the cluster's health.

import { known, on } from "./api.js";
import { isDevice, primitives } from "./cluster.js";
import { $, enumerate, fill, list, make, plural } from "./dom.js";

/** The maximum number of problems that are visible at first. */
const lineLimit = 5;

/** Returns one line per failed action, combining the nodes on which it failed in the same way. */
function failures(status) {
  const nodes = new Map();
  for (const failure of status.failures) {
    const task = failure.operation.replace(/_\d+$/, "").split("_").pop();
    const what = [`${failure.resource}: ${task} failed on `, `: ${failure.exit_reason || failure.exit_status}`];
    const key = JSON.stringify(what);
    nodes.set(key, [...nodes.get(key) ?? [], failure.node]);
  }
  return [...nodes].map(([key, names]) => JSON.parse(key).join(enumerate(names)));
}

/** Shows the summary at the top of the page: whether the cluster is healthy, and if not, what is wrong and how to fix it. */
function showVerdict() {
  const status = known.status;
  let [look, title, lines] = ["good", "", []];
  if (known.silent) {
    [look, title, lines] = ["bad", "Connection to this node lost", ["The information below may be out of date. Reconnecting automatically."]];
  } else if (known.trouble) {
    [look, title, lines] = ["bad", "Cannot get the cluster status from this node", [known.trouble]];
  } else if (status) {
    const all = primitives(status.resources);
    const down = (known.messaging?.nodes ?? []).flatMap((node) => node.member ? node.links.filter((link) => !link.connected).map((link) => [node, link]) : []);
    lines = [
      ...(status.obstacles ?? []),
      ...(status.quorate ? [] : ["This partition does not have quorum, so no-quorum-policy applies to its resources"]),
      ...status.nodes.filter((node) => node.state === "unclean").map((node) => `${node.name} is unclean and must be fenced before its resources can be recovered`),
      ...status.nodes.filter((node) => node.state === "offline").map((node) => `${node.name} is offline`),
      ...failures(status),
      ...down.map(([node, link]) => `Link ${link.number} to ${node.name} is down`),
      ...(status.maintenance ? ["The cluster is in maintenance mode: resources are not monitored, started or moved"] : []),
    ];
    const running = new Set(all.filter((resource) => resource.nodes.length && !isDevice(resource)).map((resource) => resource.id)).size;
    if (lines.length) [look, title] = ["warn", "The cluster needs attention"];
    if (!status.quorate || status.nodes.some((node) => node.state === "unclean")) look = "bad";
    if (!status.settled) {
      [look, title] = [look === "bad" ? "bad" : "busy", "Cluster transition in progress"];
      lines.unshift(status.activity);
    }
    title ||= "The cluster is healthy";
    if (!lines.length) lines = [`${plural(running, "resource")} running on ${plural(status.nodes.length, "node")}`];
  } else return;
  const text = title + lines.join();
  if ($("verdict").dataset.text === text) return;
  $("verdict").dataset.text = text;
  $("verdict").className = `card ${look}`;
  fill($("verdict"), make("strong", {}, title), lines.length === 1 ? make("span", {}, lines[0]) : list(lines.slice(0, lineLimit)),
    lines.length > lineLimit && make("details", {}, make("summary", {}, `${lines.length - lineLimit} more`), list(lines.slice(lineLimit))));
  $("health").className = `pill ${look}`;
  $("health").textContent = known.silent || known.trouble ? "disconnected" : { good: "healthy", busy: "in transition" }[look] ?? "needs attention";
}

on("status messaging trouble silent", showVerdict);
