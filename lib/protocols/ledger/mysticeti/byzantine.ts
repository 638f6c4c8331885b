/**
 * Byzantine behavior in Mysticeti.
 *
 * For several rounds at a time, the Byzantine nodes collude to split the cluster into two groups. Each group
 * is sent blocks that build on its own members' blocks (Bano et al., "Twins: BFT Systems Made Robust", OPODIS
 * 2021). In other rounds, each Byzantine node sends conflicting blocks at random.
 */
import type { NodeId } from "../../../simulation/protocol.ts";
import { byzantineQuorum } from "../ledger.ts";
import type { Block, Graph, Ref } from "./graph.ts";
import { type Ctx, newBlock } from "./state.ts";

/** Number of rounds for which Byzantine nodes follow the same plan. */
const PLAN_ROUNDS = 6;

/**
 * Creates a block with exactly a quorum of parents. The parents are taken from the latest complete round, and
 * blocks with a lower `rank` are preferred.
 */
function blockBy(
  graph: Graph,
  rank: (ref: Ref, all: readonly Ref[]) => number,
  half: number,
  context: Ctx,
): Block {
  const all = graph.after(graph.top - 1).flatMap(({ ref }) => (ref.round === graph.top ? ref : []));
  const ranked = all.map((ref) => ({ ref, rank: rank(ref, all) })).sort((a, b) => a.rank - b.rank);
  const parents = new Map<NodeId, Ref>();
  for (const { ref } of ranked)
    if (parents.size < byzantineQuorum(context.nodes) && !parents.has(ref.author))
      parents.set(ref.author, ref);
  return newBlock(graph, [...parents.values()], [], context, half);
}

/**
 * Sends conflicting blocks to different nodes, where a correct node would send only the block `honest`. Some
 * nodes may receive no block.
 */
export function equivocate(graph: Graph, honest: Block, context: Ctx): void {
  const { random, nodes, self } = context;
  const plan = context.lots(Math.floor(graph.top / PLAN_ROUNDS));
  const halves = plan.integer(2) === 0 ? Array.from({ length: nodes }, () => plan.integer(2)) : null;
  const send = (to: NodeId, block: Block): void => context.send(to, { kind: "block", block });
  const blocks = [0, 1].map((half) => {
    const rank = (ref: Ref, all: readonly Ref[]): number => {
      if (halves === null) return random.uniform();
      const isTwin = all.some((other) => other !== ref && other.author === ref.author);
      return (isTwin ? ref.id % 2 : halves[ref.author]) === half ? 0 : 1;
    };
    return blockBy(graph, rank, half, context);
  });
  if (halves === null) blocks.push(honest);
  for (let to = 0; to < nodes; to++) {
    const first = halves?.[to] ?? random.integer(blocks.length);
    const count = halves !== null || to === self ? blocks.length : random.integer(blocks.length + 1);
    for (let i = 0; i < count; i++) send(to, blocks[(first + i) % blocks.length]);
  }
  if (halves !== null) send(self, honest);
}
