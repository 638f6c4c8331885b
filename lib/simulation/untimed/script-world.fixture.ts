/** Runs script steps in the untimed world and reports the changes that each one causes. */
import type { Plain } from "../../semantics/semantics.ts";
import type { AnyProtocol, Operation } from "../protocol.ts";
import type { ScriptStep } from "./script.fixture.ts";
import type { HistoryJudge } from "./walk.ts";
import { perform } from "./walk-action.ts";
import { type Violation, WalkWorld } from "./walk-world.ts";

/** Maximum number of deliveries and disk writes in one `settle` step. */
const MAX_SETTLE_ACTIONS = 10_000;
const TWO_32 = 4294967296;

export class ScriptWorld {
  over = false;
  private readonly world: LoggingWorld;
  private lastStates: string[];

  constructor(
    protocol: AnyProtocol,
    script: {
      readonly nodes: number;
      readonly slowDisk: boolean;
      readonly clockRates: readonly number[] | null;
    },
    settings: WalkWorld["settings"],
  ) {
    this.world = new LoggingWorld(protocol, script.nodes, settings);
    this.world.slowDisk = script.slowDisk;
    this.world.clockRates = script.clockRates;
    this.world.reset(0);
    this.world.output = [];
    this.lastStates = this.states();
  }

  get violation(): Violation | null {
    return this.world.violation;
  }

  /** Performs a step and returns output lines that describe its effects. */
  take(step: ScriptStep): string[] {
    const { world } = this;
    world.output = [];
    let possible = true;
    try {
      if (step.verb === "wait") world.step += step.steps;
      else if (step.verb === "jump") world.jump(step.node, step.steps);
      else if (step.verb === "settle") this.settle(step.nodes);
      else possible = perform(world, step);
      world.checkAll();
    } catch (error) {
      const name = error instanceof Error ? error.name : "error";
      world.violation ??= { kind: "exception", name, detail: String(error) };
    }
    const lines = possible ? [] : ["not possible"];
    const states = this.states();
    states.forEach((state, node) => {
      if (state !== this.lastStates[node]) lines.push(`${node} ${state}`);
    });
    this.lastStates = states;
    lines.push(...world.output, ...this.violationLines());
    return lines;
  }

  /** Checks the client history at the end of the script and returns the final output lines. */
  end(judge: HistoryJudge | null): string[] {
    const problem = judge === null || this.over ? null : judge(this.world.operations);
    if (problem !== null) this.world.violation = { kind: "history", name: "history", detail: problem };
    if (this.over) return [];
    return this.world.violation === null ? ["nothing is violated"] : this.violationLines();
  }

  private violationLines(): string[] {
    const { violation } = this.world;
    if (violation === null) return [];
    this.over = true;
    return `VIOLATED ${violation.kind} ${violation.name}: ${violation.detail}`.split("\n");
  }

  private states(): string[] {
    const { world } = this;
    const { describe } = world.protocol;
    return world.states.map((state, node) =>
      world.isUp[node] ? (describe?.(state) ?? JSON.stringify(state)) : "down",
    );
  }

  /**
   * Completes disk writes and delivers messages, oldest first, until none remain among the given nodes. An
   * empty list means all nodes.
   */
  private settle(among: readonly number[]): void {
    const { world } = this;
    const includes = (node: number): boolean => among.length === 0 || among.includes(node);
    for (let i = 0; i < MAX_SETTLE_ACTIONS && world.checkAll(); i++) {
      world.step++;
      const writing = world.writes.findIndex((writes, node) => includes(node) && writes.length > 0);
      if (writing >= 0) {
        world.store(writing);
        continue;
      }
      let oldest = -1;
      for (let flight = 0; flight < world.flights.count; flight++) {
        const { from, to, serial } = world.flights;
        const fits = includes(from[flight]) && includes(to[flight]);
        if (fits && (oldest < 0 || serial[flight] < serial[oldest])) oldest = flight;
      }
      if (oldest < 0) return;
      world.deliver(oldest, false);
    }
  }
}

/** An untimed world that logs claims, replies, and rejections. */
class LoggingWorld extends WalkWorld {
  output: string[] = [];

  jump(node: number, steps: number): void {
    this.clockJumps ??= new Array<number>(this.nodes).fill(0);
    this.clockJumps[node] += steps;
  }

  override claim(what: string, slot: number, value: number): void {
    const isNew = Number.isNaN(this.claims.valueOf(what, slot));
    super.claim(what, slot, value);
    if (isNew) this.output.push(`${what} ${slot} is ${formatClaim(value)}`);
  }

  override reply(operation: Operation, value: number, seen?: number, answer?: Plain): void {
    const before = this.operations[operation.id].outcome;
    super.reply(operation, value, seen, answer);
    const { outcome, answer: result = value } = this.operations[operation.id];
    const asked = operation.call === undefined ? operation.kind : String(operation.call);
    if (before === "unknown" && outcome === "ok")
      this.output.push(
        `operation ${operation.id} answered: ${asked} key ${operation.key} = ${JSON.stringify(result)}`,
      );
  }

  override refuse(operation: Operation, leader: number | null): void {
    const before = this.operations[operation.id].outcome;
    super.refuse(operation, leader);
    if (before === "unknown" && this.operations[operation.id].outcome === "failed")
      this.output.push(`operation ${operation.id} refused${leader === null ? "" : `, ask ${leader}`}`);
  }
}

/**
 * Formats a value that a node reported to the checker. A value that packs two numbers is split, such as `3:7`
 * for term 3, operation 7.
 */
function formatClaim(value: number): string {
  return value < TWO_32 ? String(value) : `${Math.floor(value / TWO_32)}:${value % TWO_32}`;
}
