/** EPaxos' execution against the definition: a command is executed as soon as all it may come after, however far, is committed. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { RandomStream } from "../../../core/random.ts";
import { epaxosRules, tryExecute, unblockIndependent } from "./epaxos.ts";
import { markCommitted } from "./pending.ts";
import { type Ctx, type Instance, instanceOf, interfere, newNode } from "./state.ts";

const REPLICAS = 3;
const EACH = 7;

/** All these handlers ask of a context: nothing is answered, for the commands are of other replicas. */
const ctx = {
  rules: epaxosRules,
  settings: { fastVotes: "first" },
  localTime: () => 0,
  barrier() {},
} as unknown as Ctx;

/** Dependencies at random, of some density; an instance comes after earlier ones of its own replica at most. */
function drawDeps(draw: RandomStream, replica: number, index: number): number[] {
  return Array.from({ length: REPLICAS }, (_, other) =>
    draw.integer(3) === 0 ? draw.integer(other === replica ? index + 1 : EACH + 1) - 1 : -1,
  );
}

type Command = Instance["operation"];

/** A write or a read of one of two keys, or now and then nothing. */
function drawOperation(draw: RandomStream, at: number): Command {
  if (draw.integer(8) === 0) return null;
  const kind = draw.integer(3) === 0 ? "read" : "write";
  return { id: at, key: draw.integer(4) === 0 ? 1 : 0, kind, bytes: 1, client: 0, handle: at };
}

/** What an instance comes after: those that interfere with it, and, as they may, all that are not known. */
function before(at: number, deps: readonly number[], all: readonly Command[], known: ReadonlySet<number>) {
  const found: number[] = [];
  for (let replica = 0; replica < REPLICAS; replica++)
    for (let index = 0; index <= deps[replica]; index++) {
      const other = index * REPLICAS + replica;
      if (!known.has(other) || interfere(all[other], all[at])) found.push(other);
    }
  return found;
}

/** All that an instance comes after, however far, itself among it: followed link by link, from nothing, each time. */
function reached(root: number, of: (at: number) => readonly number[]): Set<number> {
  const seen = new Set([root]);
  for (const at of seen) for (const other of of(at)) seen.add(other);
  return seen;
}

const nameOf = (at: number): [replica: number, index: number] => [at % REPLICAS, Math.floor(at / REPLICAS)];

test("whatever order commits come in, what may be executed is, after each of them, and in the order of the definition", () => {
  const draw = new RandomStream(1, 2, 3, 4);
  let [waited, mutual, freed] = [0, 0, 0];
  for (let seed = 0; seed < 400; seed++) {
    draw.restart(seed);
    const node = newNode(REPLICAS, REPLICAS + 1); // a fourth replica, which leads none of them
    const all = Array.from({ length: REPLICAS * EACH }, (_, at) => at);
    const deps = all.map((at) => [...drawDeps(draw, ...nameOf(at)), -1]);
    const commands = all.map((at) => drawOperation(draw, at));
    const seqs = all.map(() => draw.integer(5));
    const committed = new Set<number>();
    // Whose command is known, and so whom it does not concern: by its commit, or before that by what its leader asks.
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
        if (commands[at] !== null) known.add(at); // nothing may still become a command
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
        // `a` came later: `b` does not come after it, or each comes after the other and then numbers decide.
        if (!after[b].has(a)) continue;
        assert.ok(after[a].has(b), `seed ${seed}: ${nameOf(b)} before ${nameOf(a)}`);
        const [[ra, ia], [rb, ib]] = [nameOf(a), nameOf(b)];
        assert.ok((seqs[a] - seqs[b] || ra - rb || ia - ib) > 0, `seed ${seed}: ${nameOf(b)}, ${nameOf(a)}`);
        mutual++;
      }
  }
  assert.ok(waited > 1000 && mutual > 1000, `${waited} waited, ${mutual} came after one another`);
  assert.ok(freed > 50, `${freed} were executed as soon as a command was known`);
});
