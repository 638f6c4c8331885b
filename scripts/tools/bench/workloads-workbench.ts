/** Benchmarks of the workbench's responsiveness in a real browser. */
import type { Engine, Workload } from "./workloads.ts";

/** Declares an engine that needs a browser. It is skipped if no browser is installed. */
const inBrowser = (engine: string, variant: string, pace: number, script = "ours/workbench.ts"): Engine => ({
  engine,
  tool: { kind: "typescript", script, inBrowser: true },
  first: [variant],
  pace,
});

export const workbench: Workload = {
  name: "workbench",
  title: "responsiveness of the Explore page in Chromium, as updates per second",
  settings: "Each system starts with the settings that Explore opens with.",
  unit: "times/s",
  size: 1,
  operations: 10,
  mean: { of: "the fraction of charts drawn", expected: 1 },
  engines: [
    inBrowser("Raft: opened to curve", "open raft", 1),
    inBrowser("Raft: slider to curve", "curve raft", 20),
    inBrowser("Zab: slider to curve", "curve zab", 20),
    inBrowser("Raft: slider to first interval", "interval raft", 4),
  ],
  limit: { name: "one per second", value: 1 },
};

export const pageSimulation: Workload = {
  name: "page-simulation",
  title: "the Explore page's simulation of Raft at eight request rates, in Node and in Chromium",
  settings: "Raft has the settings that Explore opens with.",
  unit: "points/s",
  size: 8,
  operations: 40,
  mean: { of: "latencies in seconds", expected: null },
  engines: [inBrowser("Node", "node", 10), inBrowser("Chromium", "worker", 10)],
};

const drawing = (engine: string, variant: string): Engine =>
  inBrowser(engine, variant, 20, "ours/drawing.ts");
const PER_DRAWING = { unit: "ms", reading: "time", mean: { of: "the fraction drawn", expected: 1 } } as const;

export const motion: Workload = {
  ...PER_DRAWING,
  name: "motion",
  title: "CPU time of a frame of the animation in Chromium",
  settings: "There are 50 nodes and 2,000 messages in flight, drawn without a GPU.",
  size: 2000,
  operations: 120,
  engines: [drawing("plain dots", "frame dots"), drawing("the animation", "frame scene")],
  goal: 1000 / 60,
};

export const redraw: Workload = {
  ...PER_DRAWING,
  name: "redraw",
  title: "CPU time of the Explore page for a step of a slider",
  settings: "Each system starts with the settings that Explore opens with.",
  size: 1,
  operations: 20,
  engines: [
    drawing("inserting a finished chart", "insert raft"),
    ...["raft", "zab", "mencius", "mmc"].map((system) => drawing(system, `redraw ${system}`)),
  ],
  goal: 60,
};
