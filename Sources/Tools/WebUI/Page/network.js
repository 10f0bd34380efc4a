// The link matrix: a grid for each link, and the measurements.

import { known, on, publish, refresher } from "./api.js";
import { $, button, capitalized, fill, make, quiet, table, withCommands } from "./dom.js";

/** With more nodes, a cell has a letter instead of words. */
const wordLimit = 8;
/** With more links, the table has only the faulty ones. */
const rowLimit = 24;

const delay = (link) => link.round_trip_us ? `${Math.max(link.round_trip_us / 1000, 0.1).toFixed(link.round_trip_us < 10000 ? 1 : 0)} ms` : "–";
const dropsLargePackets = (link) => link.mtu > 0 && link.mtu < link.interface_mtu;
const isRunning = (name) => known.network.nodes.some((node) => node.name === name && node.running);

/** Returns the style, the letter and the words for one link in one direction. */
function describe(path, link) {
  if (!isRunning(path.to)) return ["off", "–", "no answer"];
  if (link.state === "down") return path.relay ? ["warn", "R", `via ${path.relay}`] : ["bad", "X", "down"];
  if (link.lossy) return ["warn", "L", link.loss_percent ? `${link.loss_percent}% loss` : "lossy"];
  if (dropsLargePackets(link)) return ["warn", "M", `MTU ${link.mtu}`];
  return link.state === "held" ? ["warn", "H", "held"] : ["good", "·", link.round_trip_us ? delay(link) : "up"];
}

function grid(number, names, paths) {
  const isDense = names.length > wordLimit;
  const cell = (from, to) => {
    if (from === to) return make("td");
    const path = paths.get(`${from} ${to}`);
    const link = path?.links.find((link) => link.number === number);
    const [look, letter, words] = link ? describe(path, link) : isRunning(from) ? ["off", "?", "not reported"] : ["off", "–", "no answer"];
    return make("td", { class: look, title: `${from} to ${to}: ${words}` }, isDense ? letter : words);
  };
  const heading = (name) => button(name, () => publish("networkNode", known.networkNode === name ? undefined : name),
    { class: "link", "data-key": `${number} ${name}`, "aria-pressed": `${known.networkNode === name}` });
  return [make("h2", {}, `Link ${number}`), make("div", { class: `card matrix${isDense ? " dense" : ""}` },
    make("table", { "aria-label": `Link ${number}` },
      make("thead", {}, make("tr", {}, make("td"), names.map((name) => make("th", { scope: "col" }, name)))),
      make("tbody", {}, names.map((from) => make("tr", {}, make("th", { scope: "row" }, heading(from)), names.map((to) => cell(from, to)))))))];
}

function measurements(paths, node) {
  const all = paths.flatMap((path) => path.links.map((link) => [path, link]));
  const isShortened = !node && all.length > rowLimit;
  const chosen = node ? all.filter(([path]) => path.from === node || path.to === node)
    : isShortened ? all.filter((pair) => ["warn", "bad"].includes(describe(...pair)[0])) : all;
  const rows = chosen.map(([path, link]) => [path.from, path.to, link.number, link.state,
    ...link.state === "down" ? ["–", "–", "–"]
      : [`${link.loss_percent}%`, delay(link), dropsLargePackets(link) ? `${link.mtu} of ${link.interface_mtu}` : link.mtu || "–"],
    link.recent_failures, path.relay ? `via ${path.relay}` : link.in_use ? "yes" : "no"]);
  return [make("h2", {}, node ? `Links of ${node}` : isShortened ? "Faulty links" : "Measurements"), make("div", { class: "card measurements", tabindex: 0 },
    rows.length ? table(["From", "To", "Link", "State", "Loss", "Delay", "MTU", "Failures", "Traffic"], rows) : quiet("None."))];
}

on("network networkNode", () => {
  const { error, nodes, paths, warnings } = known.network;
  const view = $("view-network");
  if (error) return fill(view, make("p", { class: "note" }, withCommands(capitalized(error.message))));
  if (!paths.length) return fill(view, quiet("There are no links to other nodes."));
  const names = nodes.map((node) => node.name);
  const byEnds = new Map(paths.map((path) => [`${path.from} ${path.to}`, path]));
  const numbers = [...new Set(paths.flatMap((path) => path.links.map((link) => link.number)))].sort();
  const scrolled = [...view.querySelectorAll(".card")].map((card) => card.scrollLeft);
  fill(view,
    make("div", {}, warnings.length ? warnings.map((warning) => make("p", { class: "note" }, warning)) : make("p", {}, "No network faults are known.")),
    quiet("A row shows what one node measures toward the others. Select its name to list its links."
      + (names.length > wordLimit ? " X is down, R relayed, L lossy, M a small MTU, and H held after a failure." : "")),
    numbers.map((number) => grid(number, names, byEnds)), measurements(paths, known.networkNode));
  view.querySelectorAll(".card").forEach((card, index) => { card.scrollLeft = scrolled[index] ?? 0; });
});

// Measurements change without an event, so they are requested while they are visible.
const refresh = refresher("network");
const refreshIfVisible = () => { if (known.view === "network" && !document.hidden) refresh(); };
on("view", refreshIfVisible);
setInterval(refreshIfVisible, 3000);
