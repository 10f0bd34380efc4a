// The web UI of a Lockstep node. It renders the node's event stream and sends the user's actions. It has no dependencies and no build step.

const $ = (id) => document.getElementById(id);

/** Creates an element. An attribute whose value is a function becomes an event listener. */
function make(tag, attributes = {}, ...content) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") element.addEventListener(name, value);
    else if (value !== undefined && value !== false) element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...content.flat(Infinity).filter((part) => part !== undefined && part !== null && part !== false));
  return element;
}

/**
 * Replaces only those children of an element that have changed, so that a click in progress still hits its target.
 * The keyboard focus stays on the element with the same data-key.
 */
function fill(place, ...content) {
  const parts = content.flat(Infinity).filter(Boolean).map((part) => typeof part === "string" ? new Text(part) : part);
  const present = [...place.childNodes];
  const focus = place.contains(document.activeElement) && document.activeElement.dataset.key;
  parts.forEach((part, index) => {
    if (!present[index]) place.append(part);
    else if (!present[index].isEqualNode(part)) present[index].replaceWith(part);
  });
  for (const rest of present.slice(parts.length)) rest.remove();
  if (focus && !place.contains(document.activeElement)) place.querySelector(`[data-key="${CSS.escape(focus)}"]`)?.focus({ preventScroll: true });
}

const list = (items) => make("ul", {}, items.map((item) => make("li", {}, item)));
const enumerate = (words) => new Intl.ListFormat("en-GB").format(words);
const plural = (count, word) => `${count} ${word}${count === 1 ? "" : "s"}`;

/** Sends an API request and returns the response, or throws an error with the server's message. */
async function ask(path, body) {
  const answer = await fetch(path, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });
  const json = await answer.json().catch(() => ({}));
  if (answer.ok) return json;
  if (answer.status === 401) showLogin();
  throw new Error([json.error ?? `The request failed with HTTP status ${answer.status}`, json.advice].filter(Boolean).join(". "));
}

// MARK: Login

let stream;

function showLogin() {
  stream?.close();
  stream = undefined;
  $("dialog").close();
  $("page").hidden = true;
  $("login").hidden = false;
  $("login").elements.user.focus();
}

$("login").addEventListener("submit", async (event) => {
  event.preventDefault();
  const form = event.target;
  const button = form.querySelector("button");
  button.disabled = true;
  $("refusal").textContent = "";
  try {
    await ask("/api/login", { user: form.elements.user.value, password: form.elements.password.value });
    form.reset();
    follow();
  } catch (error) {
    $("refusal").textContent = error.message;
    form.elements.password.select();
  }
  button.disabled = false;
});

$("logout").addEventListener("click", async () => {
  await ask("/api/logout", {}).catch(() => {});
  showLogin();
});

// MARK: Cluster status

/** The latest data from the event stream, by event name. */
const known = {};
let silence;

function follow() {
  stream?.close();
  stream = new EventSource("/api/live");
  for (const name of ["user", "status", "messaging", "outages", "plan", "trouble"]) {
    stream.addEventListener(name, (event) => {
      if (name === "status") delete known.trouble;
      known[name] = JSON.parse(event.data);
      $("login").hidden = true;
      $("page").hidden = false;
      show[name]?.();
      showVerdict();
    });
  }
  stream.addEventListener("happened", (event) => happened(JSON.parse(event.data)));
  stream.addEventListener("open", () => { clearTimeout(silence); silence = undefined; delete known.silent; showVerdict(); });
  stream.addEventListener("error", async () => {
    if (stream?.readyState === EventSource.CLOSED) {
      // The server refused the stream, most likely because the session has expired.
      const answer = await fetch("/api/who").catch(() => undefined);
      if (answer?.status === 401) return showLogin();
      setTimeout(follow, 1000);
    }
    silence ??= setTimeout(() => { known.silent = true; showVerdict(); }, 1500);
  });
}

/** Returns all primitives, each with the groups, clones and bundles that contain it. */
function primitives(resources, owners = []) {
  return resources.flatMap((resource) =>
    resource.kind === "primitive" ? [{ ...resource, owners }] : primitives(resource.members ?? [], [...owners, resource]));
}

/** Fence devices are shown separately: a stopped one causes no outage as long as another node can use it. */
const isDevice = (resource) => resource?.agent?.startsWith("stonith:");

/** Returns the ID of the group or cloned group that contains a resource, if there is one. */
const group = (resource) => resource.owners.some((owner) => owner.kind === "group") ? resource.owners[0].id : undefined;

/** Returns the ID that actions apply to: the outermost group or clone, or else the resource itself. */
const whole = (resource) => resource.owners[0]?.id ?? resource.id;

function nodeState(node) {
  if (node.state === "unclean") return ["bad", "unclean"];
  if (node.state === "offline") return ["", "offline"];
  if (node.state === "pending") return ["busy", "pending"];
  if (node.maintenance) return ["warn", "maintenance"];
  if (node.standby) return ["warn", "standby"];
  return ["good", "online"];
}

function chip(resource, node) {
  const place = resource.nodes.find((place) => place.name === node);
  const words = [];
  let look = "";
  if (!place) look = "off";
  if (place?.role === "Promoted") words.push("promoted");
  if (!resource.managed) { words.push("unmanaged"); look = "warn"; }
  if (resource.pending) { words.push(resource.pending.toLowerCase()); look = "busy"; }
  if (resource.failed) { words.push("failed"); look = "bad"; }
  if (resource.blocked) { words.push("blocked"); look = "bad"; }
  if (!place && resource.target_role === "Stopped") words.push("disabled");
  return make("button", { class: `chip ${look} ${isDevice(resource) ? "device" : ""}`, "data-key": `${resource.id} ${node}`, click: () => openResource(resource) },
    make("span", {}, resource.id, words.length ? make("small", {}, " " + words.join(", ")) : null));
}

/** Returns one chip per resource, with a frame around each group. Tab skips to the next list; the arrow keys move between chips. */
function chips(resources, node) {
  const parts = [];
  let frame;
  resources.forEach((resource, index) => {
    const button = chip(resource, node);
    if (index) button.tabIndex = -1;
    const name = group(resource);
    if (!name) return parts.push(button);
    if (frame?.dataset.group !== name) {
      frame = make("div", { class: "frame", role: "group", "aria-label": name, "data-group": name }, make("small", {}, name));
      parts.push(frame);
    }
    frame.append(button);
  });
  return parts;
}

document.addEventListener("keydown", (event) => {
  const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
  const all = step && event.target.matches?.(".chip") && [...event.target.closest(".chips").querySelectorAll(".chip")];
  const next = all && all[all.indexOf(event.target) + step];
  if (all) event.preventDefault();
  next?.focus();
});

const show = {
  user() { $("user").textContent = known.user; },

  status() {
    const status = known.status;
    const all = primitives(status.resources);
    fill($("nodes"), status.nodes.map((node) => {
      const [look, word] = nodeState(node);
      const here = all.filter((resource) => resource.nodes.some((place) => place.name === node.name))
        .sort((a, b) => isDevice(a) - isDevice(b));
      return make("article", { class: `card node ${look ? "" : "away"}`, "data-node": node.name },
        make("header", {},
          make("button", { "data-key": `node ${node.name}`, "aria-haspopup": "dialog", click: () => openNode(node.name) }, node.name),
          node.controller && make("span", { class: "pill", title: "Designated Controller: the node that runs the scheduler" }, "DC"),
          make("span", { class: `pill ${look}` }, word)),
        here.length ? make("div", { class: "chips", role: "toolbar", "aria-label": `Resources on ${node.name}` }, chips(here, node.name))
          : make("p", { class: "quiet" }, "No active resources"));
    }));
    const running = new Set(all.filter((resource) => resource.nodes.length).map((resource) => resource.id));
    const seen = new Set();
    const stopped = all.filter((resource) => !running.has(resource.id) && !seen.has(resource.id) && seen.add(resource.id));
    $("stopped").hidden = !stopped.length;
    fill($("stopped-list"), chips(stopped));
    // Keep a completed transition visible for a few seconds.
    clearTimeout(planEnd);
    isOver = isOver || status.settled;
    if (status.settled && plan.boxes.length) {
      drawPlan();
      planEnd = setTimeout(clearPlan, 8000);
    }
    refreshDialog();
  },

  messaging() {
    const messaging = known.messaging;
    if (!messaging?.quorum) return fill($("links"), make("p", { class: "quiet" }, "Quorum and link status is currently unavailable."));
    $("cluster").textContent = messaging.cluster || "Cluster";
    document.title = messaging.cluster || "Cluster";
    const { quorum } = messaging;
    const rows = messaging.nodes.filter((node) => !node.local).flatMap((node) => node.links.map((link) =>
      make("tr", {}, make("td", {}, node.name ?? node.id), make("td", {}, `${link.number}: ${link.destination}`),
        make("td", {}, make("span", { class: `pill ${link.connected ? "good" : "bad"}` }, link.connected ? "up" : "down")))));
    fill($("links"),
      make("p", {}, `${quorum.quorate ? "Quorate" : "No quorum"}: ${quorum.total_votes} of ${quorum.expected_votes} expected votes, `
        + `${quorum.quorum} needed for quorum.`),
      rows.length > 0 && make("table", {},
        make("thead", {}, make("tr", {}, make("th", { scope: "col" }, "Node"), make("th", { scope: "col" }, "Link"), make("th", { scope: "col" }, "State"))),
        make("tbody", {}, rows)));
  },

  outages() {
    const open = new Set([...$("past").querySelectorAll("details[open]")].map((details) => details.dataset.id));
    const devices = new Set(primitives(known.status?.resources ?? []).filter(isDevice).map((resource) => resource.id));
    const outages = known.outages.filter((outage) => !devices.has(outage.resource));
    fill($("past"), outages.length ? outages.map((outage) => {
      const id = `${outage.resource} ${outage.begin}`;
      const length = outage.over ? `was down for ${duration(outage.seconds)}` : "is down";
      return make("details", { class: "outage", "data-id": id, open: open.has(id) },
        make("summary", { "data-key": id }, make("time", {}, moment(outage.begin)), ` ${outage.resource} ${length} because ${outage.reason}`),
        make("div", { class: "bar", "aria-hidden": "true" }, outage.spans.map((span) => {
          const part = make("span", { title: `${duration(span.seconds)} until ${span.until}` });
          part.style.flexGrow = Math.max(span.seconds, outage.seconds / 100);
          return part;
        })),
        make("ol", {}, outage.spans.map((span) => make("li", {}, `${duration(span.seconds)} until ${span.until}`))));
    }) : make("p", { class: "quiet" }, "No resource outages have been recorded."));
  },

  plan() { beginPlan(known.plan); },
};

const moment = (seconds) => new Date(seconds * 1000).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "medium" });

function duration(seconds) {
  if (seconds < 60) return `${seconds.toFixed(2)} s`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${Math.round(seconds % 60)} s`;
  return `${Math.floor(seconds / 3600)} h ${Math.round((seconds % 3600) / 60)} min`;
}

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
  fill($("verdict"), make("strong", {}, title), lines.length === 1 ? make("span", {}, lines[0]) : list(lines));
}

// MARK: Events and the transition graph

function happened(event) {
  const { time, event: name, ...rest } = event;
  const words = Object.entries(rest).filter(([key]) => key !== "summary").map(([key, value]) => `${key} ${value}`).join(", ");
  $("event-list").prepend(make("li", {}, make("time", { datetime: new Date(time * 1000).toISOString() }, new Date(time * 1000).toLocaleTimeString()), ` ${name.replaceAll("-", " ")}: ${words}`));
  while ($("event-list").children.length > 200) $("event-list").lastChild.remove();
  if (name === "action-started") advance(event, "running");
  if (name === "action-finished") advance(event, [0, 8, 190, 191].includes(event.code) || /_monitor_0$/.test(event.operation) ? "done" : "failed");
  if (name === "fencing-succeeded") advanceFencing(event.target, "done");
  if (name === "fencing-started") advanceFencing(event.target, "running");
}

/** The displayed transition graph: one box per action, with its state, in one lane per node. */
let plan = { lanes: [], boxes: [] };
/** The state of each action. It is kept separately because the first actions start before the graph arrives. */
let progress = new Map();
/** Whether the cluster has become idle since the graph was drawn. If so, the next action starts a new graph. */
let isOver = true;
let planEnd;

/** Shows a new transition. Actions that have already started remain visible to the left of the new ones. */
function beginPlan(next) {
  const coming = new Set(next.boxes.flatMap((box) => box.keys));
  const past = plan.boxes.filter((box) => box.state && !box.keys.some((key) => coming.has(key)));
  const lanes = [...new Set([...next.lanes, ...past.map((box) => plan.lanes[box.lane])])].sort(new Intl.Collator("en", { numeric: true }).compare);
  const column = Math.max(-1, ...past.map((box) => box.layer)) + 1;
  const moved = past.map((box) => ({ ...box, lane: lanes.indexOf(plan.lanes[box.lane]), after: [] }));
  plan = { lanes, boxes: [...moved, ...next.boxes.map((box) => ({
    ...box, lane: lanes.indexOf(next.lanes[box.lane]), layer: box.layer + column, after: box.after.map((index) => index + moved.length),
    state: progress.get(box.keys[0]),
  }))] };
  drawPlan();
}

function clearPlan() {
  plan = { lanes: [], boxes: [] };
  progress = new Map();
  isOver = false;
  drawPlan();
}

function advance(event, state) {
  // Probes and monitors are shown only if they are part of a transition.
  const label = /_monitor_/.test(event.operation) ? undefined : event.operation.slice(event.resource.length + 1).replace(/_\d+$/, "");
  mark(`${event.operation} on ${event.node}`, state, event.node, label, event.resource);
}

const advanceFencing = (target, state) => mark(`stonith on ${target}`, state, target, "fence", target);

/** Records the state of an action. An action that is not in the graph gets a new box if it has a label. */
function mark(key, state, node, label, detail) {
  if (isOver && state === "running" && label) clearPlan();
  progress.set(key, state);
  let box = plan.boxes.find((box) => box.keys.some((other) => other === key || key.startsWith("stonith") && other.startsWith("stonith") && box.detail === detail));
  if (!box) {
    if (!label) return;
    let lane = plan.lanes.indexOf(node);
    if (lane < 0) lane = plan.lanes.push(node) - 1;
    // Place it after all completed actions.
    const layer = Math.max(-1, ...plan.boxes.filter((box) => box.state && box.state !== "running").map((box) => box.layer)) + 1;
    box = { keys: [key], label, detail, lane, layer, after: [] };
    plan.boxes.push(box);
  }
  box.state = state;
  drawPlan();
}

function drawPlan() {
  $("progress").hidden = !plan.boxes.length;
  if (!plan.boxes.length) return;
  const svg = (tag, attributes, ...content) => {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
    element.append(...content);
    return element;
  };
  const [width, height, gap, left] = [118, 38, 34, 90];
  // Boxes in the same lane and column are stacked.
  const depth = plan.lanes.map(() => 1);
  const taken = {};
  for (const box of plan.boxes) {
    const place = `${box.lane} ${box.layer}`;
    box.row = taken[place] = (taken[place] ?? -1) + 1;
    depth[box.lane] = Math.max(depth[box.lane], box.row + 1);
  }
  const tops = [];
  let y = 0;
  for (const rows of depth) { tops.push(y); y += rows * (height + 8) + 12; }
  const columns = Math.max(...plan.boxes.map((box) => box.layer)) + 1;
  const total = left + columns * (width + gap);
  const corner = (box) => [left + box.layer * (width + gap), tops[box.lane] + 6 + box.row * (height + 8)];
  const cut = (text) => text.length > 17 ? text.slice(0, 16) + "…" : text;
  const words = { running: "running", done: "done", failed: "failed" };
  const marks = { running: "▶ ", done: "✓ ", failed: "✕ " };
  const picture = svg("svg", { width: total, height: y, viewBox: `0 0 ${total} ${y}` },
    ...plan.lanes.flatMap((lane, index) => [
      svg("rect", { class: "lane", x: 0, y: tops[index], width: total, height: depth[index] * (height + 8) + 4, rx: 6 }),
      svg("text", { class: "name", x: 10, y: tops[index] + 28 }, cut(lane)),
    ]),
    ...plan.boxes.flatMap((box) => box.after.filter((index) => plan.boxes[index]).map((index) => {
      const [[x1, y1], [x2, y2]] = [corner(plan.boxes[index]), corner(box)];
      const [a, b, middle] = [y1 + height / 2, y2 + height / 2, (x1 + width + x2) / 2];
      return svg("path", { class: "edge", d: `M${x1 + width},${a} C${middle},${a} ${middle},${b} ${x2},${b}` });
    })),
    ...plan.boxes.map((box) => {
      const [x, top] = corner(box);
      return svg("g", { class: `box ${box.state ?? ""}` }, svg("title", {}, box.keys.join(", ")),
        svg("rect", { x, y: top, width, height, rx: 6 }),
        svg("text", { x: x + 8, y: top + 16 }, cut((marks[box.state] ?? "") + box.label)),
        svg("text", { x: x + 8, y: top + 31 }, cut(box.detail)));
    }));
  const done = plan.boxes.filter((box) => box.state === "done").length;
  $("plan").setAttribute("aria-label", `${done} of ${plural(plan.boxes.length, "action")} done: `
    + plan.boxes.map((box) => `${box.label} ${box.detail} ${words[box.state] ?? "pending"}`).join(", "));
  $("progress-title").textContent = known.status?.settled ? "Transition complete" : "Transition in progress";
  $("plan").replaceChildren(picture);
}

// MARK: The resource and node dialog

/** The resource or node that the dialog shows, and its state when the dialog was last loaded. */
let subject;

$("dialog-close").addEventListener("click", () => $("dialog").close());
$("dialog").addEventListener("click", (event) => { if (event.target === $("dialog")) $("dialog").close(); });
$("dialog").addEventListener("close", () => { subject = undefined; });

function open(next, title) {
  subject = next;
  $("dialog-title").textContent = title;
  fill($("choices"));
  fill($("foretold"));
  fill($("dialog-body"), make("p", { class: "quiet" }, "Loading…"));
  $("dialog").showModal();
  load();
}

const openResource = (resource) => open({ resource: resource.id, object: whole(resource) }, resource.id);
const openNode = (name) => open({ node: name }, name);

/** Returns the state of the dialog's resource or node. The dialog is reloaded when this changes. */
function standing() {
  if (subject.node) return JSON.stringify(known.status.nodes.find((node) => node.name === subject.node));
  return JSON.stringify([primitives(known.status.resources).filter((resource) => resource.id === subject.resource), known.status.settled]);
}

function refreshDialog() {
  if (subject && subject.standing !== standing() && !$("foretold").hasChildNodes()) load();
}

async function load() {
  const asked = subject;
  asked.standing = standing();
  try {
    if (asked.node) {
      const answer = await ask("/api/node", { node: asked.node });
      if (subject === asked) showNode(answer);
      return;
    }
    // Actions on a member of a group or clone apply to the whole group or clone.
    const may = ask("/api/resource", { resource: asked.object }).then((answer) => { if (subject === asked) showChoices(answer); });
    const explanation = await ask("/api/explain", { resource: asked.resource });
    if (subject === asked) showExplanation(explanation);
    await may;
  } catch (error) {
    if (subject === asked) fill($("dialog-body"), make("p", { class: "bad" }, error.message));
  }
}

const choice = (label, order) => make("button", { "data-key": label, click: () => foretell(label, order) }, label);

function showNode({ may }) {
  const node = known.status.nodes.find((node) => node.name === subject.node);
  const action = node.standby ? "online" : "standby";
  fill($("choices"), may.includes(action) && choice(node.standby ? "Take out of standby" : "Put in standby", { action, object: node.name }));
  const links = (known.messaging?.nodes ?? []).find((other) => other.name === node.name)?.links ?? [];
  fill($("dialog-body"),
    make("p", {}, `Status: ${nodeState(node)[1]}, running ${plural(node.resources, "resource")}.`),
    (node.fail_counts ?? []).length > 0 && [make("h3", {}, "Fail counts"), list(node.fail_counts.map((entry) => `${entry.resource}: ${entry.count}`))],
    links.length > 0 && [make("h3", {}, "Links"), list(links.map((link) => `${link.number}: ${link.source} to ${link.destination}, ${link.connected ? "up" : "down"}`
      + (link.latency_microseconds ? `, ${(link.latency_microseconds / 1000).toFixed(1)} ms` : "")))],
    (node.attributes ?? []).length > 0 && [make("h3", {}, "Node attributes"), list(node.attributes.map((attribute) => `${attribute.name}: ${attribute.value}`))]);
}

function showChoices({ may, moved }) {
  const instances = primitives(known.status.resources).filter((resource) => resource.id === subject.resource);
  const places = instances.flatMap((resource) => resource.nodes.map((place) => place.name));
  const object = subject.object;
  const named = object === subject.resource ? "" : ` ${object}`;
  const isStopped = instances.some((resource) => resource.target_role === "Stopped");
  const isSingle = !instances.some((resource) => resource.owners.some((owner) => owner.kind === "clone"));
  const hasFailed = instances.some((resource) => resource.failed) || known.status.failures.some((failure) => failure.resource === subject.resource);
  const targets = known.status.nodes.filter((node) => node.state === "online" && !node.standby && !places.includes(node.name));
  fill($("choices"),
    may.includes("start") && isStopped && choice(`Start${named}`, { action: "start", object }),
    may.includes("move") && isSingle && !isStopped && places.length > 0 && targets.map((node) => choice(`Move${named} to ${node.name}`, { action: "move", object, node: node.name })),
    may.includes("clear") && moved && choice("Clear move constraints", { action: "clear", object }),
    may.includes("stop") && !isStopped && choice(`Stop${named}`, { action: "stop", object }),
    may.includes("cleanup") && hasFailed && choice("Clean up failures", { action: "cleanup", object }));
}

function showExplanation(explanation) {
  const { subjects = [], alterations = [], remarks = [] } = explanation ?? {};
  fill($("dialog-body"),
    remarks.map((remark) => make("p", {}, remark)),
    subjects.map((part) => [
      make("p", {}, make("strong", {}, `${part.name} ${part.headline}.`)),
      [...part.place, ...part.actions, ...part.besides].length > 0 && list([...part.place, ...part.actions, ...part.besides]),
      part.nodes.length > 0 && make("table", {},
        make("thead", {}, make("tr", {}, make("th", { scope: "col" }, "Node"), make("th", { scope: "col" }, "Reason"), make("th", { scope: "col" }, "Score"))),
        make("tbody", {}, part.nodes.map((node) => make("tr", {},
          make("td", {}, node.chosen ? make("strong", {}, node.node) : node.node),
          make("td", {}, node.verdict, reasons(node)),
          make("td", { class: "number" }, String(node.score ?? "–").replace("INFINITY", "∞")))))),
    ]),
    alterations.length > 0 && [make("h3", {}, "How to change this"),
      list(alterations.map((found) => [found.text, ": ", found.result, found.command && [" ", make("code", {}, found.command)]].flat(2).filter(Boolean))
        .map((parts) => make("span", {}, parts)))]);
}

/** Returns the components of a node's score, except those that its verdict already mentions. */
function reasons(node) {
  const terms = node.terms.filter((term) => !node.verdict.includes(term.text));
  return terms.length > 0 && list(terms.map((term) => `${term.amount}: ${term.text}`.replace("INFINITY", "∞")));
}

/** Shows a dry run of an action, with a button to confirm it. */
async function foretell(label, order) {
  const asked = subject;
  const cancel = () => { fill($("foretold")); $("choices").querySelector("button")?.focus(); };
  fill($("foretold"), make("p", {}, "Simulating the change…"));
  try {
    const { does, remarks } = await ask("/api/plan", order);
    if (subject !== asked) return;
    const confirm = make("button", { class: "main", click: () => perform(label, order) }, label);
    fill($("foretold"),
      make("strong", {}, does.length ? "This change:" : "This change does not stop, start or move any resource."),
      does.length > 0 && list(does),
      remarks.length > 0 && make("p", { class: "quiet" }, remarks.join(". ")),
      make("div", { class: "choices" }, confirm, make("button", { click: cancel }, "Cancel")));
    confirm.focus();
  } catch (error) {
    if (subject === asked) fill($("foretold"), make("p", { class: "bad" }, error.message), make("button", { click: cancel }, "Close"));
  }
}

async function perform(label, order) {
  for (const button of $("foretold").querySelectorAll("button")) button.disabled = true;
  try {
    await ask("/api/do", order);
    $("dialog").close();
    toast(`Requested: ${label}`);
  } catch (error) {
    fill($("foretold"), make("p", { class: "bad" }, error.message), make("button", { click: () => fill($("foretold")) }, "Close"));
  }
}

let toastEnd;
function toast(text) {
  $("toast").textContent = text;
  $("toast").hidden = false;
  clearTimeout(toastEnd);
  toastEnd = setTimeout(() => { $("toast").hidden = true; }, 4000);
}

// MARK: Startup

fetch("/api/who").then((answer) => answer.ok ? follow() : showLogin(), () => follow());
