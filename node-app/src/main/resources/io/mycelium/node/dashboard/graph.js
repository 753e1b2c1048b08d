// Where the steps of a run and the edges between them are drawn, in pixels.
import { groups, sum } from './format.js';

const WIDTH = 200;
const GAP_X = 40;
const GAP_Y = 20;

/** Puts each step in the column after the last one that it needs; it must come after those. */
export function layOut(steps, height) {
  const boxes = new Map();
  for (const step of steps) {
    const sources = step.needs.map((need) => boxes.get(need)).filter(Boolean);
    const column = Math.max(-1, ...sources.map((source) => source.column)) + 1;
    boxes.set(step.step, { step, sources, column, left: column * (WIDTH + GAP_X), width: WIDTH, height });
  }
  // Fewer edges cross if a column is in the order of its sources.
  const level = ({ sources }) => sum(sources, (source) => source.top) / Math.max(1, sources.length);
  const all = [...groups(boxes.values(), (box) => box.column).values()].flatMap((column) =>
    column.sort((a, b) => level(a) - level(b)).map((box, row) => Object.assign(box, { top: row * (height + GAP_Y) })));
  return {
    boxes: all,
    edges: all.flatMap((to) => to.sources.map((from) => ({ from: from.step, to: to.step, line: line(from, to) }))),
    width: Math.max(...all.map((box) => box.left)) + WIDTH,
    height: Math.max(...all.map((box) => box.top)) + height + GAP_Y,
  };
}

/** An SVG path with an arrowhead. It passes other columns between two rows, never behind a step. */
function line(from, to) {
  const middle = (box) => box.top + box.height / 2;
  const curve = (x, y, toY) => `C${x + GAP_X / 2} ${y} ${x + GAP_X / 4} ${toY} ${x + GAP_X - 8} ${toY}h8`;
  const start = from.left + WIDTH;
  const between = from.top + from.height + GAP_Y * (1 + from.column % 3) / 4;
  const course = to.column === from.column + 1 ? curve(start, middle(from), middle(to))
    : `${curve(start, middle(from), between)}H${to.left - GAP_X}${curve(to.left - GAP_X, between, middle(to))}`;
  return `M${start} ${middle(from)}${course}m-6 -4l6 4l-6 4`;
}
