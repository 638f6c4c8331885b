/**
 * A block store in the style of HDFS and GFS. Large blocks are replicated across racks of data nodes, and are
 * re-replicated when a node dies.
 *
 * Source: Shvachko et al., MSST 2010 (HDFS); Ghemawat et al., SOSP 2003 (GFS).
 *
 * Promises: A block with a surviving replica is restored to full replication. Repair never puts all replicas
 * in one rack if another rack has a live node.
 *
 * Assumes: There is one name node, and its block map survives crashes. Data nodes keep their blocks on disk.
 *
 * Leaves out: Partially filled blocks (repair always copies a full block), files and directories, checksums,
 * rebalancing, and moving replicas when a rack recovers.
 *
 * Node 0 is the name node, and the rest are data nodes. Node n is in rack (n − 1) mod `racks`.
 */
import { DomainError } from "../../../core/errors.ts";
import type { ValuesOf } from "../../../core/settings/parameters.ts";
import { type Counts, observed, total } from "../../../simulation/custom-metrics.ts";
import type { Context, NodeId, Protocol } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, timeoutSetting, timeSetting } from "../../setting-shapes.ts";
import { DataNode, type Flow, packetSize, type Transfer } from "./data-node.ts";
import { dataNodesOf, NameNode, type NameNodeDisk, type NameNodeRecord, otherRack } from "./name-node.ts";

const HDFS = "Shvachko et al. 2010, §II–§III";
const GFS = "Ghemawat et al. 2003, §6.2.5";

const size = (meaning: string, fallback: number) =>
  ({ dimension: "size", min: 1, default: fallback, meaning }) as const;
const bandwidth = (meaning: string, fallback: number, source: string) =>
  ({ dimension: "bandwidth", above: 0, default: fallback, meaning, source }) as const;

const parameters = {
  blocks: countSetting("number of block replicas that each data node starts with", 1000),
  blockBytes: size("size of a block", 64e6),
  packetBytes: size("size of the packets that a block is streamed in", 1e6),
  copies: {
    ...countSetting(
      "replication factor: number of replicas of each block, each on a different data node",
      3,
      1,
    ),
    max: 20,
  },
  rebuiltFrom: {
    ...countSetting(
      "number of replicas that must be read to rebuild a lost replica: 1 for replication, or the number of data blocks for erasure coding",
      1,
      1,
    ),
    max: 20,
    source: "HDFS: 6 for RS-6-3, where `copies` is 9 and counts the data and parity blocks",
  },
  racks: countSetting("number of racks; data nodes are assigned to them round-robin", 4, 1),
  heartbeat: { ...timeSetting("heartbeat interval of the data nodes", 3, HDFS), above: 0 },
  deadAfter: timeSetting(
    "time without a heartbeat after which a data node is declared dead",
    630,
    "HDFS: 2 × 5 min + 10 × 3 s",
  ),
  nodeStreams: {
    ...countSetting("maximum number of concurrent re-replication streams that one node sends", 2, 1),
    source: HDFS,
  },
  nodeOrders: {
    ...countSetting(
      "number of re-replications that the name node schedules per live node per heartbeat",
      2,
      1,
    ),
    source: "HDFS, BlockManager.computeDatanodeWork: the replication work multiplier",
  },
  streams: countSetting(
    "maximum number of concurrent re-replication streams in the whole cluster; 0 means no limit",
    "automatic",
  ),
  streamRate: bandwidth(
    "bandwidth limit for one re-replication stream, as in GFS; for HDFS, set it to the link bandwidth",
    50e6,
    GFS,
  ),
  diskRate: bandwidth("disk bandwidth of a node, shared by reads and writes", 800e6, HDFS),
  clientRate: bandwidth("bandwidth limit for one client read or write", 10e9, "no limit"),
  clientNodes: countSetting(
    "number of nodes that only serve clients and store no blocks; these are the highest-numbered nodes",
    0,
  ),
  rpcTimeout: timeoutSetting("time without progress after which a read or write is retried", 60, "HDFS"),
  copyTimeout: timeoutSetting(
    "time without progress after which a re-replication is rescheduled",
    300,
    "HDFS",
  ),
  headerBytes: headerBytesSetting,
} as const;

export type BlockSettings = ValuesOf<typeof parameters>;
export type BlockMessage =
  | {
      readonly kind: "beat";
      readonly sending: number;
      readonly copied: readonly number[];
      readonly isCongested: boolean;
    }
  | { readonly kind: "copy"; readonly block: number; readonly target: NodeId }
  | { readonly kind: "packet"; readonly flow: Flow; readonly number: number }
  | { readonly kind: "end"; readonly flow: Flow }
  | { readonly kind: "progress"; readonly flow: Transfer }
  /**
   * Messages for a write. The name node allocates a pipeline of data nodes (`place`, `placed`). The writer
   * collects their acknowledgments (`stored`) and then commits the block (`close`, `closed`). The message
   * `again` tells the writer to start over.
   */
  | { readonly kind: "place"; readonly id: number; readonly attempt: number }
  | {
      readonly kind: "placed";
      readonly id: number;
      readonly attempt: number;
      readonly chain: readonly NodeId[];
    }
  | { readonly kind: "stored"; readonly flow: Flow }
  | {
      readonly kind: "close";
      readonly id: number;
      readonly attempt: number;
      readonly stored: readonly NodeId[];
    }
  | { readonly kind: "closed"; readonly id: number }
  | { readonly kind: "again"; readonly id: number; readonly attempt: number }
  /**
   * The read path: locate a replica (`find`, `found`), then `fetch` it. A `holder` of 0 means that no node
   * has the block.
   */
  | { readonly kind: "find"; readonly id: number; readonly key: number; readonly isFirst: boolean }
  | { readonly kind: "found"; readonly id: number; readonly holder: NodeId }
  | { readonly kind: "fetch"; readonly id: number; readonly bytes: number }
  /** An operator decommissions a node. */
  | { readonly kind: "leave"; readonly node: NodeId };

/** The rules that data safety depends on. Mutants override them. */
export interface BlockStoreRules {
  /** Whether a new replica may go in `rack`, given the racks of the existing replicas. */
  mayHold(rack: number, others: readonly number[]): boolean;
  /**
   * Whether a decommissioning node whose blocks have all been re-replicated may be removed. `isWritten` is
   * true if a new block is still being written to the node.
   */
  mayLeave(isWritten: boolean): boolean;
}
export const blockStoreRules: BlockStoreRules = { mayHold: otherRack, mayLeave: (isWritten) => !isWritten };
export type BlockContext = Context<BlockSettings, BlockMessage, BlockStoreRules>;

const nameNodeOf = (nodes: readonly (NameNode | DataNode)[]): NameNode | undefined =>
  nodes.find((node): node is NameNode => node.role === "name node");

/**
 * A block store in the style of HDFS and GFS, with a name node, rack-aware replica placement, and
 * re-replication after failures.
 *
 * @example blockStore({ network: network.lan({ nodes: 31, rtt: 0 }) }).settings.deadAfter; // => 630
 */
export const blockStore: Protocol<
  typeof parameters,
  NameNode | DataNode,
  BlockMessage,
  NameNodeDisk,
  BlockStoreRules
> = {
  name: "block-store",
  title: "Block store",
  source: "Shvachko et al., MSST 2010; Ghemawat et al., SOSP 2003",
  promises:
    "a block with a surviving replica is restored to full replication, on more than one rack if possible",
  assumes: "there is one name node, and its block map survives crashes; data nodes keep their blocks on disk",
  leavesOut:
    "partially filled blocks (repair always copies a full block), files and directories, checksums, rebalancing, moving replicas when a rack recovers, client access to erasure-coded blocks",
  parameters,
  nodeLimit: "fleetNodes",
  defaults: { nodes: 31, clients: "none", horizon: "2 h", bandwidth: "1 Gbit/s", crashAt: "10 s" },
  rules: blockStoreRules,
  entry: "any",
  answers: "none",
  commits: false,
  readsPayload: true,
  durable: {
    empty: () => ({ moved: new Map(), service: new Map() }),
    store({ moved, service }, record) {
      const change = record as NameNodeRecord;
      if ("node" in change) service.set(change.node, change.service);
      else for (const [i, holder] of change.holders.entries()) moved.set(change.first + i, holder);
    },
  },
  recordBytes: (_record, { headerBytes }) => headerBytes,
  check(settings, nodes) {
    if (dataNodesOf(settings, nodes) < 1)
      throw new DomainError(
        `block-store: nodes must be >= ${2 + settings.clientNodes} (one name node, one data node, and ${settings.clientNodes} client nodes), got ${nodes}`,
      );
    const { copies, rebuiltFrom } = settings;
    if (rebuiltFrom > 1 && Math.min(copies, dataNodesOf(settings, nodes)) <= rebuiltFrom)
      throw new DomainError(
        `block-store: copies must be > rebuiltFrom = ${rebuiltFrom}, and so must the number of data nodes, got ${copies} copies on ${dataNodesOf(settings, nodes)} data nodes`,
      );
  },
  boot(context, disk) {
    const { heartbeat } = context.settings;
    context.setTimer("beat", heartbeat * context.random.uniform());
    return context.self === 0
      ? new NameNode(context, disk ?? { moved: new Map(), service: new Map() })
      : new DataNode();
  },
  ready: () => true,
  leads: (node) => node.role === "name node",
  request(node, operation, context) {
    if (context.settings.rebuiltFrom > 1)
      throw new DomainError(
        "block-store: rebuiltFrom must be 1 when clients read or write, because only repair is simulated for erasure coding",
      );
    if (node.role === "data node") node.request(operation, context);
    else context.refuse(operation, 1 + context.random.integer(context.nodes - 1));
  },
  timers: {
    beat(node, context) {
      if (node.role === "name node") node.look(context);
      else node.beat(context);
      context.setTimer("beat", context.settings.heartbeat);
    },
    flushed: (node, context) => node.role === "data node" && node.flushed(context),
    packet: (node, context) => node.role === "data node" && node.sendNext(context),
  },
  messages: {
    beat: (node, beat, from, context) =>
      node.role === "name node" && node.handleHeartbeat(from, beat, context),
    copy: (node, { block, target }, _from, context) =>
      node.role === "data node" &&
      node.begin(
        {
          purpose: "copy",
          id: block,
          attempt: 0,
          client: 0,
          chain: [target],
          bytes: context.settings.blockBytes,
        },
        context,
      ),
    packet: (node, { flow, number }, _from, context) =>
      node.role === "data node" && node.receive(flow, number, context),
    end: (node, { flow }, _from, context) => node.role === "data node" && node.end(flow, context),
    progress: (node, { flow }, _from, context) => node.progress(flow, context),
    place: (node, message, from, context) => node.role === "name node" && node.place(message, from, context),
    placed: (node, { id, attempt, chain }, _from, context) =>
      node.role === "data node" && node.write(id, attempt, chain, context),
    stored: (node, { flow }, from, context) => node.role === "data node" && node.stored(flow, from, context),
    close(node, written, from, context) {
      if (node.role !== "name node") return;
      const { id, attempt } = written;
      const isKnown = node.close(written, from, context);
      context.send(from, isKnown ? { kind: "closed", id } : { kind: "again", id, attempt });
    },
    closed: (node, { id }, _from, context) => node.role === "data node" && node.answer(id, context),
    again: (node, { id, attempt }, _from, context) =>
      node.role === "data node" && node.retry(id, attempt, context),
    find(node, { id, key, isFirst }, from, context) {
      if (node.role !== "name node") return;
      context.send(from, { kind: "found", id, holder: node.find(key, isFirst, from, context) });
    },
    found: (node, { id, holder }, _from, context) =>
      node.role === "data node" && node.read(id, holder, context),
    fetch: (node, { id, bytes }, from, context) =>
      node.role === "data node" &&
      node.begin({ purpose: "read", id, attempt: 0, client: from, chain: [from], bytes }, context),
    leave: (node, { node: leaving }, _from, context) =>
      node.role === "name node" && node.decommission(leaving, context),
  },
  commands: { decommission: (_node, node, context) => context.send(0, { kind: "leave", node }) },
  bytes: (message, { headerBytes, packetBytes }) =>
    headerBytes + (message.kind === "packet" ? packetSize(message.flow, message.number, packetBytes) : 0),
  role: (node) => (node === 0 ? "name node" : "data node"),
  resources: (node, now) => (node.role === "data node" ? [node.disk(now)] : []),
  always: {
    repairsUseTwoRacks: (nodes) => (nameNodeOf(nodes)?.singleRackRepairs ?? 0) === 0,
    removedNodesHoldNothing: (nodes) => (nameNodeOf(nodes)?.stranded ?? 0) === 0,
  },
  sometimes: { someBlockCopied: (nodes) => (nameNodeOf(nodes)?.restored ?? 0) > 0 },
  recoveryConditions: {
    decommissioned(atFault) {
      const gone = nameNodeOf(atFault)?.gone ?? 0;
      return (nodes) => (nameNodeOf(nodes)?.gone ?? 0) > gone;
    },
    allCopied(atFault) {
      const deaths = nameNodeOf(atFault)?.deaths ?? 0;
      return (nodes) => {
        const now = nameNodeOf(nodes);
        return now !== undefined && now.deaths > deaths && now.missing === 0;
      };
    },
  },
  describe: (node) =>
    node.role === "name node"
      ? `${node.missing} replicas missing, ${node.copying.size} being re-replicated`
      : `data node`,
  counts(node, at): Counts {
    if (node.role !== "name node") return {};
    const undetected = node.undetectedLosses(
      (other) => at !== undefined && at.now > 0 && at.upFor(other) === 0,
    );
    return { atOneCopy: node.atOneCopy, lost: node.lost, undetected, restored: node.restored };
  },
  // Blocks that were lost during the warm-up are still missing afterward.
  finalCounts: (counts, node) =>
    node.role === "name node"
      ? { ...counts, lost: Math.max(counts["lost"], node.lost) + counts["undetected"] }
      : counts,
  measures: {
    repairTime: observed({
      title: "re-replication time",
      better: "lower",
      meaning: "time from a dead node's last heartbeat until a replica that it held has been re-created",
    }),
    atOneCopy: {
      dimension: "one",
      title: "blocks down to one replica",
      better: "lower",
      meaning: "number of blocks that a node failure left with a single replica",
      of: total("atOneCopy"),
    },
    lostBlocks: {
      dimension: "one",
      title: "blocks with no replica",
      better: "lower",
      meaning:
        "number of blocks that a node failure left with no replica, even if the node later recovered; includes the warm-up",
      of: total("lost"),
      isLoss: true,
    },
    restored: {
      dimension: "one",
      title: "replicas re-created",
      meaning: "number of replicas created by re-replication",
      of: total("restored"),
    },
  },
};
