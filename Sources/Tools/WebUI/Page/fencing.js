// The health of fencing and of the witness.

import { known, on, refresher } from "./api.js";
import { hasFailures, isDevice, primitives } from "./cluster.js";
import { $, capitalized, fill, list, make, pill, problem, quiet } from "./dom.js";

const healths = { broken: ["bad", "Not working"], untested: ["warn", "Not tested"], tested: ["good", "Tested"] };
const failedDevices = () => primitives().filter((resource) => isDevice(resource) && hasFailures([resource]));

/** Returns the style and the name of the worst condition. */
export function fencingSummary() {
  const { nodes, enabled } = known.fencing ?? {};
  if (!nodes?.length) return ["", known.fencing ? "Unknown" : "Checking…"];
  if (!enabled) return ["bad", "Disabled"];
  if (nodes.some((node) => node.witness_problem)) return ["bad", "Witness problem"];
  if (failedDevices().length) return ["bad", "Device failed"];
  return healths[Object.keys(healths).find((health) => nodes.some((node) => node.health === health))];
}

function nodeCard(node) {
  const fact = (title, text) => text && [make("dt", {}, title), make("dd", {}, text)];
  return make("article", { class: "card node" },
    make("header", {}, make("h3", {}, node.name), pill(...node.witness_problem ? ["bad", "Witness problem"] : healths[node.health])),
    make("dl", {}, node.methods.map((method, index) => fact(index ? "Fallback" : "Fenced by", method)),
      fact("Status", node.verdict), fact("Witness", node.witness), fact("Last fencing", node.last)));
}

on("fencing", ({ error, enabled, nodes, witness, advice }) => fill($("view-fencing"), error ? problem(error) : [
  !enabled && make("p", { class: "problem" },
    "Fencing is disabled (stonith-enabled=false). Resources are recovered without ensuring that a failed node is down."),
  failedDevices().map((device) => make("p", { class: "problem" }, `The fence device ${device.id} has failed. The overview shows why.`)),
  advice && make("p", { class: "note" }, capitalized(advice)),
  make("h2", {}, "Nodes"), make("div", { class: "grid" }, nodes.map(nodeCard)),
  make("h2", {}, "Witness"), make("div", { class: "card" }, witness.length ? list(witness) : quiet("This cluster does not use a witness.")),
]));

const refresh = refresher("fencing");
let lastState;

on("status", (status) => {
  const state = JSON.stringify([status.obstacles, status.nodes.map((node) => node.state), primitives().filter(isDevice), failedDevices()]);
  if (state !== lastState) refresh();
  lastState = state;
});
on("changed", refresh);
on("happened", ({ event }) => { if (event.startsWith("fencing-")) refresh(); });
