/** Groups the shipped notebooks by topic, for the Home page and the manual's gallery. */
import { basename, dirname } from "node:path";
import { FIRST_TOPIC } from "../messages.ts";

/** The heading for each folder of notebooks, in the order in which they are listed. Folders can share a heading. */
const HEADINGS: Readonly<Record<string, string>> = {
  notebooks: FIRST_TOPIC,
  formulas: FIRST_TOPIC,
  consensus: "Consensus",
  replication: "Replication",
  transactions: "Transactions, locks, and clocks",
  locks: "Transactions, locks, and clocks",
  clocks: "Transactions, locks, and clocks",
  balancing: "Load balancing and scaling",
  queueing: "Load balancing and scaling",
  services: "Services",
  applications: "Logs, storage, and batch jobs",
  sharding: "Sharding and membership",
  membership: "Sharding and membership",
  ledger: "Blockchains and Byzantine consensus",
};

export const TOPICS: readonly string[] = [...new Set(Object.values(HEADINGS))];

/** Returns the heading of a shipped notebook, or undefined if its folder has none. */
export const topicOf = (file: string): string | undefined => HEADINGS[basename(dirname(file))];
