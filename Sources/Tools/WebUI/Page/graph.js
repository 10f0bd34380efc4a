// Draws a transition: one lane per node, one box per action, and an arrow to each action from those that it waits for.

const [boxWidth, boxHeight, columnGap, rowHeight, labelWidth] = [116, 36, 28, 44, 76];
const marks = { running: "▶ ", done: "✓ ", failed: "✕ " };

function svg(tag, attributes, ...content) {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...content);
  return element;
}

const shortened = (text, length) => text.length > length ? text.slice(0, length - 1) + "…" : text;

function arrow(from, to) {
  const [x1, y1, x2, y2] = [from.x + boxWidth, from.y + boxHeight / 2, to.x - 7, to.y + boxHeight / 2];
  // An arrow that skips columns runs between two rows, so that it does not seem to connect the boxes on its way.
  const between = from.y + boxHeight + 4;
  const [x, y] = x2 - x1 > columnGap ? [x2 - 21, between] : [x1, y1];
  const detour = x === x1 ? "" : `C${x1 + 14},${y1} ${x1 + 6},${y} ${x1 + 22},${y} H${x}`;
  return svg("g", { class: "arrow" },
    svg("path", { d: `M${x1},${y1} ${detour} C${x + 14},${y} ${x2 - 14},${y2} ${x2},${y2}` }),
    svg("polygon", { points: `${x2},${y2 - 4} ${to.x},${y2} ${x2},${y2 + 4}` }));
}

/** Returns a graph from the server without its pseudo-actions, which run on no node, and without arrows that other arrows imply. */
export function simplified(graph) {
  const [lanes, boxes, ancestors] = [[], [], []];
  /** For each original box, the indices in `boxes` that stand for it. */
  const substitutes = new Map();
  for (const box of [...graph.boxes].sort((a, b) => a.layer - b.layer)) {
    const inputs = [...new Set(box.after.flatMap((index) => substitutes.get(graph.boxes[index]) ?? []))];
    const isPseudo = !box.keys[0].includes(" on ");
    substitutes.set(box, isPseudo ? inputs : [boxes.length]);
    if (isPseudo) continue;
    const implied = new Set(inputs.flatMap((index) => [...ancestors[index]]));
    ancestors.push(new Set([...inputs, ...implied]));
    lanes[box.lane] = graph.lanes[box.lane];
    boxes.push({ ...box, after: inputs.filter((index) => !implied.has(index)), layer: Math.max(-1, ...inputs.map((index) => boxes[index].layer)) + 1 });
  }
  // The lanes without actions are holes in the array, and are not drawn.
  return { lanes, boxes };
}

/** Returns the picture of a graph. A box has a `lane`, a column (`layer`), and the indices of the boxes that it comes `after`. */
export function drawGraph({ lanes, boxes }) {
  const width = labelWidth + (Math.max(...boxes.map((box) => box.layer)) + 1) * (boxWidth + columnGap) - columnGap + 8;
  const corners = [];
  let height = 0;
  const bands = lanes.flatMap((name, lane) => {
    const [top, rows] = [height, {}];
    boxes.forEach((box, index) => {
      if (box.lane !== lane) return;
      rows[box.layer] = (rows[box.layer] ?? 0) + 1;
      corners[index] = { x: labelWidth + box.layer * (boxWidth + columnGap), y: top + 7 + (rows[box.layer] - 1) * rowHeight };
    });
    height += Math.max(1, ...Object.values(rows)) * rowHeight + 12;
    return [
      svg("rect", { class: "lane", y: top, width: "100%", height: height - top - 6, rx: 6 }),
      svg("text", { class: "name", x: 8, y: top + 29 }, svg("title", {}, name), shortened(name, 9)),
    ];
  });
  const named = (box) => `${box.label} ${box.detail} on ${lanes[box.lane]}`;
  const described = (box) => [named(box), box.state, ...box.after.map((index) => `after ${named(boxes[index])}`)].filter(Boolean).join(", ");
  return svg("svg", { class: "graph", width, height, role: "img", "aria-label": boxes.map(described).join(". ") },
    ...bands,
    ...boxes.flatMap((box, index) => box.after.map((earlier) => arrow(corners[earlier], corners[index]))),
    ...boxes.map((box, index) => svg("g", { class: `box ${box.state ?? ""}`, transform: `translate(${corners[index].x},${corners[index].y})` },
      svg("title", {}, described(box)),
      svg("rect", { width: boxWidth, height: boxHeight, rx: 6 }),
      svg("text", { class: "action", x: 7, y: 15 }, shortened((marks[box.state] ?? "") + box.label, 16)),
      svg("text", { x: 7, y: 29 }, shortened(box.detail.replace(/ … .*/, ", …"), 15)))));
}
