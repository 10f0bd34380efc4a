// The summary of the cluster's health.

import { known, on } from "./api.js";
import { describeFailures, downServices, failedID, isDevice, isDown, primitives, subjectOf } from "./cluster.js";
import { $, fill, list, make, plural, withCommands } from "./dom.js";

/** The maximum number of problems that are visible at first. */
const lineLimit = 2;

/** Shows the summary at the top of the page: whether the cluster is healthy, and if not, what is wrong and how to fix it. */
function showVerdict() {
  const status = known.status;
  let [look, title, lines] = ["good", "", []];
  const isLost = Boolean(known.silent || known.trouble);
  if (status) {
    const all = primitives(status.resources);
    // A warning from the link matrix says more than the state of this node's links.
    const isExplained = status.obstacles?.some((warning) => warning.endsWith("cluster network"));
    const down = isExplained ? [] : (known.messaging?.nodes ?? []).flatMap((node) => node.member ? node.links.filter((link) => !link.connected).map((link) => [node, link]) : []);
    lines = [
      ...(status.quorate ? [] : ["This partition does not have quorum, so no-quorum-policy applies to its resources"]),
      ...status.nodes.filter((node) => node.state === "unclean").map((node) => `${node.name} is unclean and must be fenced before its resources can be recovered`),
      ...status.nodes.filter((node) => node.state === "offline").map((node) => `${node.name} is offline`),
      ...describeFailures(status.failures.filter((failure) => !isDown(failedID(failure)))),
      ...down.map(([node, link]) => `Link ${link.number} to ${node.name} is down`),
      ...(status.maintenance ? ["The cluster is in maintenance mode: resources are not monitored, started or moved"] : []),
      // These come last, because many are standing advice, which must not hide what has just happened.
      ...(status.obstacles ?? []).filter((warning) => !isDown(subjectOf(warning))),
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
  } else if (!isLost) return;
  const hasOutage = Boolean(status) && downServices().length > 0;
  // The red boxes above have the news.
  $("verdict").hidden = isLost || hasOutage && look === "good";
  $("health").className = `pill ${isLost || hasOutage ? "bad" : look}`;
  $("health").textContent = isLost ? "disconnected" : hasOutage ? "service down" : { good: "healthy", busy: "in transition" }[look] ?? "needs attention";
  const text = title + lines.join();
  if ($("verdict").dataset.text === text) return;
  $("verdict").dataset.text = text;
  $("verdict").className = `card ${look}`;
  lines = lines.map(withCommands);
  const open = Boolean($("verdict").querySelector("details[open]"));
  fill($("verdict"), make("strong", {}, title), lines.length === 1 ? make("span", {}, lines[0]) : list(lines.slice(0, lineLimit)),
    lines.length > lineLimit && make("details", { open }, make("summary", {}, `${lines.length - lineLimit} more`), list(lines.slice(lineLimit))));
}

on("status messaging trouble silent", showVerdict);
