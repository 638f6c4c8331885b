/** Compares the DAG's bit sets with the definitions that they implement, on random DAGs with twins. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { cases } from "../../../cases.fixture.ts";
import { type RandomStream, randomStreams } from "../../../core/random/random.ts";
import { byzantineQuorum } from "../ledger.ts";
import { type Block, type Committee, Graph, mysticetiRules, type Ref } from "./graph.ts";

/** More than 32 nodes, so that a set takes two words. */
const NODES = 34;
const ROUNDS = 10;
const GROUP: Committee = { nodes: NODES, leaders: 2, depth: 50, rules: mysticetiRules };

/** Returns blocks in causal order. Some parents are old, and the last three authors equivocate. */
function randomDag(random: RandomStream): Block[] {
  const graph = new Graph(GROUP);
  const blocks: Block[] = [];
  const byRound: Ref[][][] = [];
  const parentsFor = (round: number): Ref[] => {
    let spare = NODES - byzantineQuorum(NODES);
    return Array.from({ length: NODES }, (_, author) => {
      const age = random.uniform() < 0.1 && spare-- > 0 ? 2 + random.integer(3) : 1;
      const refs = byRound[round - age]?.[author];
      return refs === undefined ? [] : [refs[random.integer(refs.length)]];
    }).flat();
  };
  for (let round = 1; round <= ROUNDS; round++)
    byRound[round] = Array.from({ length: NODES }, (_, author) =>
      (author < NODES - 3 ? [false] : [true, false, true]).map((isTwin) => {
        const block = graph.blockOn({ author, round, id: -blocks.length, isTwin }, parentsFor(round), []);
        graph.add(block);
        blocks.push(block);
        return block.ref;
      }),
    );
  return blocks;
}

test("a block lacks a parent exactly if one of its parents was not added", () => {
  for (let seed = 0; seed < cases(30); seed++) {
    const random = randomStreams(seed).stream("dag");
    const graph = new Graph(GROUP);
    const added = new Set<Ref>();
    for (const block of randomDag(random)) {
      const isLacking = block.parents.some((parent) => !added.has(parent));
      assert.equal(graph.lacksParentOf(block), isLacking);
      if (random.uniform() < 0.03) continue;
      graph.add(block);
      added.add(block.ref);
    }
  }
});

test("a commit orders the leader's unordered causal history by round, author, and ID", () => {
  for (let seed = 0; seed < cases(30); seed++) {
    const blocks = randomDag(randomStreams(seed).stream("dag"));
    const parentsOf = new Map(blocks.map(({ ref, parents }) => [ref, parents]));
    const graph = new Graph(GROUP);
    const ordered = new Set<Ref>();
    for (const commit of blocks.flatMap((block) => (graph.add(block) ? graph.commit() : []))) {
      const history = new Set(commit.leader === null ? [] : [commit.leader]);
      for (const ref of history) for (const parent of parentsOf.get(ref) ?? []) history.add(parent);
      const expected = [...history]
        .filter((ref) => !ordered.has(ref))
        .sort((a, b) => a.round - b.round || a.author - b.author || a.id - b.id);
      assert.deepEqual(
        commit.blocks.map(({ ref }) => ref),
        expected,
      );
      for (const ref of expected) ordered.add(ref);
    }
    assert.ok(ordered.size > (ROUNDS / 2) * NODES, `${ordered.size} blocks were ordered`);
  }
});
