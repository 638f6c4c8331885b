/**
 * The two connections that an endpoint can have to another. Each has its own order, TCP window, and Nagle buffer.
 * They share the links.
 */

/** The index of a connection between two endpoints. Only the kinds in a protocol's `secondConnection` use 1. */
export type Lane = 0 | 1;
export const LANES: readonly Lane[] = [0, 1];

/** Returns a number for one connection of a peer, or of a pair of endpoints. Different connections never share it. */
export const connectionKey = (peer: number, lane: Lane): number => 2 * peer + lane;
