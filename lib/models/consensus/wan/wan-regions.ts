/** Helpers for the cross-region commit models: each node's fraction of requests, and client round trips. */
import { DomainError } from "../../../core/errors.ts";
import type { ModelFunction } from "../../../formula/model.ts";
import type { ClientPlace } from "../../flow/flow-inputs.ts";
import { type Atoms, mixDelays } from "../quorums/atoms.ts";

/**
 * Returns the fraction of requests that each node receives.
 *
 * @throws DomainError if a client group targets a node that does not exist
 */
export function sharesOf(where: string, nodes: number, places: readonly ClientPlace[]): number[] {
  const shares = new Array<number>(nodes).fill(0);
  for (const { replica, share } of places) {
    if (replica >= nodes)
      throw new DomainError(
        `${where}: clients must send requests to a node from 0 to ${nodes - 1}, got ${replica}`,
      );
    shares[replica] += share;
  }
  return shares;
}

/** Mixes the per-node latency distributions, weighted by each node's fraction of requests. */
export function distributionOverRegions(shares: readonly number[], lawOf: (node: number) => Atoms): Atoms {
  let law: Atoms | null = null;
  let counted: number = 0;
  for (const [node, share] of shares.entries()) {
    if (share === 0) continue;
    counted += share;
    law = law === null ? lawOf(node) : mixDelays(law, lawOf(node), share / counted);
  }
  return law as Atoms; // Never null, because the fractions add up to 1.
}

export const TO_CLIENTS: ModelFunction = {
  tex: "D_L",
  arguments: ["places"],
  result: "time",
  meaning: "mean round-trip time between a client and the node that serves it",
  compute: (places: readonly ClientPlace[]) =>
    places.reduce((sum, { share, roundTrip }) => sum + share * (roundTrip ?? 0), 0),
};
