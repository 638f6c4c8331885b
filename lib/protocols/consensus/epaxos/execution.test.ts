/**
 * Checks EPaxos execution against its definition: a command executes as soon as all of its possible
 * transitive dependencies have committed.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../../core/random/random.ts";
import { commandOf, interfere } from "../commands.ts";
import { epaxosRules, tryExecute, unblockIndependent } from "./epaxos.ts";
import { markCommitted } from "./pending.ts";
import { type Ctx, type Instance, instanceOf, newNode } from "./state.ts";

const REPLICAS = 3;
const EACH = 7;

/** A minimal context. No replies are sent, because all commands belong to other replicas. */
const ctx = {
  rules: epaxosRules,
  settings: { fastVotes: "first" },
  localTime: () => 0,
  barrier() {},
  execute() {},
} as unknown as Ctx;

/** Draws random, sparse dependencies. Within its own replica, an instance depends only on earlier ones. */
function drawDeps(draw: RandomStream, replica: number, index: number): number[] {
  return Array.from({ length: REPLICAS }, (_, other) =>
    draw.integer(3) === 0 ? draw.integer(other === replica ? index + 1 : EACH + 1) - 1 : -1,
  );
}

type Command = Instance["operation"];

/** Draws a read or write of one of two keys, or occasionally a no-op. */
function drawOperation(draw: RandomStream, at: number): Command {
  if (draw.integer(8) === 0) return null;
  const kind = draw.integer(3) === 0 ? "read" : "write";
  return { id: at, key: draw.integer(4) === 0 ? 1 : 0, kind, bytes: 1, client: 0, handle: at };
}

/**
 * Returns an instance's possible direct dependencies: those that interfere, and those whose command is
 * unknown.
 */
function before(at: number, deps: readonly number[], all: readonly Command[], known: ReadonlySet<number>) {
  const found: number[] = [];
  for (let replica = 0; replica < REPLICAS; replica++)
    for (let index = 0; index <= deps[replica]; index++) {
      const other = index * REPLICAS + replica;
      if (!known.has(other) || interfere(all[other], all[at])) found.push(other);
    }
  return found;
}

/** Returns the transitive dependencies of `root`, including itself, by naive graph search. */
function reached(root: number, of: (at: number) => readonly number[]): Set<number> {
  const seen = new Set([root]);
  for (const at of seen) for (const other of of(at)) seen.add(other);
  return seen;
}

const nameOf = (at: number): [replica: number, index: number] => [at % REPLICAS, Math.floor(at / REPLICAS)];

/** Draws a batch of one or two accesses to four keys. */
function drawBatch(draw: RandomStream, at: number): Command {
  const accesses = Array.from({ length: 1 + draw.integer(2) }, () => drawOperation(draw, at));
  const operations = accesses.flatMap((one) => (one === null ? [] : { ...one, key: draw.integer(4) }));
  return operations.length === 0 ? null : commandOf(operations);
}

test("in any commit order, commands execute as early as possible and in the defined order", () =>
  checkOrders(drawOperation));
test("the same holds for commands with several keys", () => checkOrders(drawBatch));

function checkOrders(drawCommand: typeof drawOperation): void {
  const draw = new RandomStream(1, 2, 3, 4);
  let waited = 0;
  let mutual = 0;
  let freed = 0;
  for (let seed = 0; seed < 400; seed++) {
    draw.restart(seed);
    const node = newNode(REPLICAS, REPLICAS + 1); // A fourth replica, which leads none of the commands.
    const all = Array.from({ length: REPLICAS * EACH }, (_, at) => at);
    const deps = all.map((at) => [...drawDeps(draw, ...nameOf(at)), -1]);
    const commands = all.map((at) => drawCommand(draw, at));
    const seqs = all.map(() => draw.integer(5));
    const committed = new Set<number>();
    // Instances whose command is known, either from the commit or from an earlier PreAccept.
    const known = new Set<number>();
    const executed: number[] = [];
    const isExecuted = new Set<number>();
    const check = (): void => {
      for (const one of all) {
        const needed = reached(one, (other) => before(other, deps[other], commands, known));
        const may = [...needed].every((other) => committed.has(other));
        assert.equal(isExecuted.has(one), may, `seed ${seed}, ${nameOf(one)}`);
      }
    };
    const events = all.flatMap((at) => {
      const by = draw.uniform();
      const commits = { at, by, commits: true };
      return draw.integer(2) === 0 ? [commits] : [{ at, by: by * draw.uniform(), commits: false }, commits];
    });
    for (const { at, commits } of events.sort((a, b) => a.by - b.by)) {
      const instance = instanceOf(node, ...nameOf(at)) as Instance;
      if (!commits) {
        instance.operation = commands[at];
        if (commands[at] !== null) known.add(at); // An uncommitted no-op may still become a real command.
        const before = executed.length;
        unblockIndependent(node, instance, ctx);
        freed += executed.length - before;
        check();
        continue;
      }
      committed.add(at);
      known.add(at);
      Object.assign(instance, { operation: commands[at], deps: deps[at], seq: seqs[at] });
      let status = instance.status;
      Object.defineProperty(instance, "status", {
        get: () => status,
        set(now: Instance["status"]) {
          status = now;
          if (now !== "executed") return;
          executed.push(at);
          isExecuted.add(at);
        },
      });
      markCommitted(node, instance);
      tryExecute(node, instance, ctx);
      check();
      waited += node.blocked.size;
    }
    assert.equal(node.blocked.size, 0, `seed ${seed}: nothing waits at the end`);
    const after = all.map((one) => reached(one, (at) => before(at, deps[at], commands, known)));
    for (const [place, b] of executed.entries())
      for (const a of executed.slice(place + 1)) {
        // `a` executed later, so either `b` does not depend on it, or they form a cycle ordered by sequence
        // number.
        if (!after[b].has(a)) continue;
        assert.ok(after[a].has(b), `seed ${seed}: ${nameOf(b)} before ${nameOf(a)}`);
        const [ra, ia] = nameOf(a);
        const [rb, ib] = nameOf(b);
        assert.ok((seqs[a] - seqs[b] || ra - rb || ia - ib) > 0, `seed ${seed}: ${nameOf(b)}, ${nameOf(a)}`);
        mutual++;
      }
  }
  assert.ok(waited > 1000 && mutual > 1000, `${waited} waited, ${mutual} were in a cycle`);
  assert.ok(freed > 50, `${freed} were executed as soon as a command was known`);
}
