/**
 * Byzantine behavior in HotStuff: proposing on several branches at once and presenting stale certificates.
 */
import type { Certificate } from "../../parts/certificates.ts";
import { blockOn } from "./blocks.ts";
import type { Ctx, Ref, Replica } from "./state.ts";

/** Returns the node's four most recent certificates, newest first. */
function recentCertificates(node: Replica): Certificate<Ref>[] {
  const known = new Map(node.certificates.complete().map((one) => [one.of, one]));
  for (const { parent } of node.blocks.values()) known.set(parent.of, parent);
  return [...known.values()].sort((a, b) => b.of.view - a.of.view).slice(0, 4);
}

/**
 * Picks one of the node's recent certificates at random. A Byzantine node sends this certificate in place of
 * its highest certificate.
 */
export const randomCertificate = (node: Replica, { random }: Ctx): Certificate<Ref> =>
  recentCertificates(node)[random.integer(4)] ?? node.best;

/**
 * Acts as a Byzantine leader, which either stays silent or proposes three conflicting blocks. The blocks
 * extend different branches if possible, and each node receives them in a random order.
 */
export function equivocate(node: Replica, context: Ctx): void {
  const { random } = context;
  const late = node.timeouts.get(node.view - 1);
  if (late !== undefined) node.proof = [...late.values()];
  if (random.integer(4) === 0) return;
  const { best } = node;
  const rival = recentCertificates(node).find(({ of }) => of !== best.of && of.view === best.of.view);
  const blocks = [best, rival ?? best, randomCertificate(node, context)].map((parent) =>
    blockOn(node, parent, context),
  );
  for (let to = 0; to < context.nodes; to++) {
    const first = random.integer(blocks.length);
    for (const block of [...blocks.slice(first), ...blocks.slice(0, first)])
      context.send(to, { kind: "propose", block });
  }
}
