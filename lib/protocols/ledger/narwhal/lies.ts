/** What lying nodes of Narwhal do: two headers in a round, and certificates that only some nodes see. */
import type { NodeId } from "../../../simulation/protocol.ts";
import { byzantineQuorum } from "../ledger.ts";
import { addBit, type Bits, hasBit, noBits } from "./dag.ts";
import { type Ctx, headerOn, leaderOf, type Replica } from "./state.ts";

/** Other nodes, each with an even chance. */
export const someNodes = ({ self, nodes, random }: Ctx): NodeId[] =>
  Array.from({ length: nodes }, (_, node) => node).filter((node) => node !== self && random.integer(2) === 0);

/** A quorum of these certificates without the leader's, if there are enough. */
function withoutLeader(replica: Replica, links: Bits, context: Ctx): Bits {
  const { round } = replica;
  const leader = round > 0 && round % 2 === 0 ? leaderOf(round, replica) : -1;
  const fewer = noBits(context.nodes);
  let count = 0;
  for (let node = 0; node < context.nodes; node++)
    if (node !== leader && hasBit(links, node)) {
      addBit(fewer, node);
      count++;
    }
  return count >= byzantineQuorum(context.nodes) ? fewer : links;
}

/** No header, or two, of which each node sees one first and perhaps the other. */
export function deceive(node: Replica, links: Bits, context: Ctx): void {
  const { random, nodes, self } = context;
  if (random.integer(4) === 0) return;
  const headers = [
    headerOn(node, links, node.ready, context),
    headerOn(node, withoutLeader(node, links, context), [], context),
  ];
  node.ready = [];
  node.round++;
  for (let to = 0; to < nodes; to++) {
    const first = random.integer(2);
    context.send(to, { kind: "header", header: headers[first] });
    if (to === self || random.integer(2) === 0)
      context.send(to, { kind: "header", header: headers[1 - first] });
  }
}
