// Follows the current transition. The server's graph has only the actions that remained when it was computed, so it is merged with earlier
// graphs, with the preview of the user's own change, and with the events of actions that finished sooner.

import { known, on } from "./api.js";
import { isDevice, primitives } from "./cluster.js";
import { $, fill } from "./dom.js";
import { drawGraph, simplified } from "./graph.js";

/** The picture takes no more single actions from events once it has this many boxes. */
const boxLimit = 40;
/** Transitions that follow each other within this many seconds share a picture. */
const pause = 2;

let boxes = [];
/** The state of each action, by its key, such as "web_start_0 on n1". */
let states = new Map();
let finishedAt = 0;
let frame;

/** Events name the instances of most clones without their numbers. */
const withoutInstance = (key) => key.replace(/:\d+_/, "_");
const keysOf = (box) => box.keys[0]?.startsWith("stonith") ? [`stonith on ${box.detail}`] : box.keys.filter((key) => key.includes("_")).map(withoutInstance);
const boxWith = (key) => boxes.find((box) => box.keys.includes(key));

function stateOf(box) {
  const all = box.keys.map((key) => states.get(key));
  if (all.includes("failed")) return "failed";
  return all.every((state) => state === "done") ? "done" : all.some(Boolean) ? "running" : undefined;
}

/** Adds a box. It is drawn to the right of the finished ones (`follows`), but has arrows only from those that it depends on (`inputs`). */
function add(box) {
  boxes.push({ ...box, inputs: new Set(), follows: boxes.filter((other) => stateOf(other) === "done") });
  return boxes.at(-1);
}

function merge(graph) {
  const merged = graph.boxes.map((box) =>
    boxes.find((old) => old.keys.includes(keysOf(box)[0]) && old.keys.length >= keysOf(box).length)
    ?? add({ ...box, keys: keysOf(box), node: graph.lanes[box.lane] }));
  graph.boxes.forEach((box, index) => box.after.forEach((earlier) => merged[index].inputs.add(merged[earlier])));
  // In a large graph, one box stands for many similar actions.
  const covered = new Set(merged.flatMap((box) => box.keys));
  boxes = boxes.filter((box) => merged.includes(box) || !covered.has(box.keys[0]));
  for (const box of boxes) box.isPlanned = merged.includes(box);
}

/** Starts a new picture, unless the previous transition is still running or has only just finished. */
function begin(time) {
  if (finishedAt !== undefined && (known.expected || time - finishedAt > pause)) [boxes, states] = [[], new Map()];
  finishedAt = undefined;
  if (known.expected) merge(known.expected);
  delete known.expected;
}

/** Returns the action that a box without inputs had to wait for, if that is evident from the kind of action and the resource's group. */
function evidentInput({ label, detail, node }) {
  const started = (action, name) => boxes.find((box) => box.label === action && box.detail === name && stateOf(box));
  if (label.startsWith("monitor")) return boxWith(`${detail}_start_0 on ${node}`);
  const instances = primitives().filter((resource) => resource.id === detail);
  if (instances.length !== 1) return undefined;
  const members = instances[0].owners.find((owner) => owner.kind === "group")?.members.map((member) => member.id) ?? [];
  if (label === "stop") return started("stop", members[members.indexOf(detail) + 1]);
  if (label !== "start") return undefined;
  const fencing = !isDevice(instances[0]) && boxes.find((box) => box.label.startsWith("fence") && stateOf(box) === "done");
  return started("start", members[members.indexOf(detail) - 1]) ?? started("stop", detail) ?? fencing;
}

function record(key, state, node, label, detail) {
  const box = boxWith(key) ?? (label !== "monitor" && boxes.length < boxLimit && add({ keys: [key], node, label, detail }));
  states.set(key, state);
  const input = box && box.keys.length === 1 && !box.inputs.size && evidentInput(box);
  if (input) box.inputs.add(input);
}

function draw() {
  const isActive = !known.status?.settled;
  const shown = boxes.filter((box) => stateOf(box) || box.isPlanned && isActive);
  $("progress").hidden = !shown.length;
  if (!shown.length) return;
  // A box that never ran, such as a stop that fencing implies, passes its arrows on.
  function inputsOf(box) {
    const inputs = new Set(box.inputs);
    for (const input of inputs) if (!shown.includes(input)) input.inputs.forEach((earlier) => inputs.add(earlier));
    return [...inputs];
  }
  const layers = new Map();
  function layerOf(box) {
    // The provisional entry ends a cycle, which merged graphs can contain.
    if (!layers.has(box)) layers.set(box, 0).set(box, Math.max(-1, ...[...inputsOf(box), ...box.follows].filter((other) => shown.includes(other)).map(layerOf)) + 1);
    return layers.get(box);
  }
  const lanes = [...new Set(shown.map((box) => box.node))].sort(new Intl.Collator("en", { numeric: true }).compare);
  $("progress-title").textContent = isActive ? "Transition in progress" : "Last transition";
  fill($("plan"), drawGraph({ lanes, boxes: shown.map((box) => ({
    ...box, state: stateOf(box), lane: lanes.indexOf(box.node), layer: layerOf(box),
    after: inputsOf(box).filter((input) => shown.includes(input) && layerOf(input) < layerOf(box)).map((input) => shown.indexOf(input)),
  })) }));
}

on("happened", ({ event, time, operation, resource, node, target, code, actions }) => {
  if (event === "transition-finished") finishedAt ??= time;
  if (["action-started", "fencing-started"].includes(event) || event === "transition-computed" && actions > 0) begin(time);
  const fencing = { "fencing-started": "running", "fencing-succeeded": "done", "fencing-failed": "failed" }[event];
  if (fencing) record(`stonith on ${target}`, fencing, target, "fence", target);
  if (!["action-started", "action-finished"].includes(event)) return;
  // The OCF codes for running, promoted and their degraded forms. A probe may also find a resource stopped or not installed.
  const isSuccess = [0, 8, 190, 191].includes(code) || operation.endsWith("_monitor_0");
  const label = operation.slice(resource.length + 1).replace(/_\d+$/, "");
  record(`${withoutInstance(operation)} on ${node}`, event === "action-started" ? "running" : isSuccess ? "done" : "failed", node, label, resource);
});
on("plan", (graph) => merge(simplified(graph)));
on("happened plan status", () => { frame ??= setTimeout(() => { frame = undefined; draw(); }, 100); });
