/** Hand-made causal graphs, and systems in which only the stated costs take time. */
import type { FaultSpec } from "../../core/spec/fault-types.ts";
import type { SystemSpec, WorkloadSpec } from "../../core/spec/system.ts";
import { constant, RING, WORKLOAD } from "../structures.fixture.ts";
import type { Graph, Step } from "./graph.ts";
import type { Action } from "./replay.ts";

export const actionOf = (kind: Action["kind"], from = 0, at = from, size = 0): Action => ({
  kind,
  from,
  at,
  size,
  cpu: { before: 0, after: 0 },
});

/** Builds a graph whose step 0 is the request. Each method returns the step that it adds. */
export class Sketch {
  private readonly actions: Action[];
  private readonly steps: Step[] = [{ action: 0, needed: 0, after: [] }];

  constructor(entry = 0) {
    this.actions = [actionOf("request", entry)];
  }

  add(after: number, ...action: Parameters<typeof actionOf>): number {
    return (
      this.steps.push({ action: this.actions.push(actionOf(...action)) - 1, needed: 1, after: [after] }) - 1
    );
  }

  /** Adds a round trip from node 0. Only the first message has a size. */
  trip(to: number, after = 0, size = 0): number {
    return this.add(this.add(after, "send", 0, to, size), "send", to, 0);
  }

  quorum(needed: number, after: readonly number[]): number {
    return this.steps.push({ action: -1, needed, after }) - 1;
  }

  /** Returns the graph in which a node replies after a step. */
  replying(after: number, nodes = 4, at = 0): Graph {
    const { steps, actions } = this;
    const reply = this.add(after, "reply", at);
    const nearest = Array.from({ length: nodes }, (_, node) => node);
    return { steps, actions, reply, replies: [reply], needed: 1, share: 1, nearest, signature: "" };
  }
}

/** Node 0 waits for `needed` of the round trips to all other nodes. */
export function quorumGraph(nodes: number, needed: number, size = 0): Graph {
  const sketch = new Sketch();
  const trips = Array.from({ length: nodes - 1 }, (_, i) => sketch.trip(i + 1, 0, size));
  return sketch.replying(sketch.quorum(needed, trips), nodes);
}

/** Node 0 replies after one action of its own. */
export function localGraph(kind: "disk" | "work", size: number, share = 1): Graph {
  const sketch = new Sketch();
  return { ...sketch.replying(sketch.add(0, kind, 0, 0, size)), share };
}

/** Node 0 forwards the request to nodes 1 and 2. All three reply, and the client waits for `needed` of them. */
export function repliesGraph(needed: number): Graph {
  const sketch = new Sketch();
  const others = [2, 1].map((node) => sketch.add(sketch.add(0, "send", 0, node), "reply", node));
  const graph = sketch.replying(0, 3);
  return { ...graph, replies: [...others, graph.reply], needed };
}

/** Returns a system with free CPUs, whose sites a, b, c, and so on lie on a line. Positions are in seconds. */
export const onLine = (placement = [0, 1, 2, 3], positions = [0, 1, 3, 7]): SystemSpec => ({
  ...RING,
  network: {
    ...RING.network,
    sites: [..."abcdefgh"].slice(0, positions.length),
    placement,
    oneWay: positions.map((from) => positions.map((to) => constant(Math.abs(from - to)))),
    egress: null,
  },
  cpu: { send: constant(0), receive: constant(0), perByte: 0, cores: 1 },
});

/** Returns a workload of empty writes that never overlap, with the fraction that each location sends. */
export const sentFrom = (shares: Record<string, number> = { leader: 1 }): WorkloadSpec => ({
  ...WORKLOAD,
  arrivals: { process: "closed", clients: 1, think: constant(0) },
  payload: constant(0),
  clients: Object.entries(shares).map(([at, share]) => ({ at, share })),
});

export const FOREVER = { times: "scheduled", at: 0, lasts: null, every: null, until: null } as const;
export const crashOf = (node: number): FaultSpec => ({ fault: "crash", node, when: FOREVER });
export const slowdownOf = (fault: "slow node" | "slow disk", node: number, factor: number): FaultSpec => ({
  fault,
  node,
  factor,
  when: FOREVER,
});
