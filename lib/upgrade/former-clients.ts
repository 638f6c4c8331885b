/** The settings that describe the clients of BFT protocols before version 0.8.0, whose files lack them. */
import type { SystemSpec } from "../core/spec/system.ts";

const BFT_PROTOCOLS = ["pbft", "hotstuff", "tendermint", "narwhal", "mysticeti"];

/** Returns the settings under which a protocol's clients use their nearest replica, and trust its reply. */
export const formerClients = (protocol: string): SystemSpec["settings"] => ({
  ...(BFT_PROTOCOLS.includes(protocol) && { replies: "contact" }),
  ...(protocol === "pbft" && { forwarding: true }),
});
