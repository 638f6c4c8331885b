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
import type { ValuesOf } from "../../../core/parameters.ts";
import { type Counts, observed, total } from "../../../simulation/own-measures.ts";
import type { Context, NodeId, Protocol } from "../../../simulation/protocol.ts";
import { headerBytesSetting } from "../../consensus/settings.ts";
import { countSetting, timeSetting } from "../../setting-shapes.ts";
import { DataNode, type Flow, packetSize, type Transfer } from "./data-node.ts";
import { dataNodesOf, NameNode, type NameNodeDisk, type NameNodeRecord, otherRack } from "./name-node.ts";

const HDFS = "Shvachko et al. 2010, §II–§III";
const GFS = "Ghemawat et al. 2003, §6.2.5";

const size = (meaning: string, fallback: number) =>
  ({ dimension: "size", min: 1, default: fallback, meaning }) as const;
const bandwidth = (meaning: string, fallback: number, source: string) =>
  ({ dimension: "bandwidth", above: 0, default: fallback, meaning, source }) as const;

const parameters = {
  blocks: countSetting("copies of blocks on each data node at the start", 1000),
  blockBytes: size("size of a block", 64e6),
  packetBytes: size("size of the pieces in which a block is sent", 1e6),
  copies: { ...countSetting("copies of a block, at most one on each data node", 3, 1), max: 20 },
  rebuiltFrom: {
    ...countSetting("others from which a lost copy is made: 1, or the data blocks of an erasure code", 1, 1),
    max: 20,
    source: "HDFS: 6 for RS-6-3, with 9 copies, which are then the pieces of a code",
  },
  racks: countSetting("racks, which the data nodes fill in turn", 4, 1),
  heartbeat: { ...timeSetting("time between two heartbeats of a data node", 3, HDFS), above: 0 },
  deadAfter: timeSetting("silence after which a data node is dead", 630, "HDFS: 2 × 5 min + 10 × 3 s"),
  nodeStreams: { ...countSetting("copies that a node sends at a time", 2, 1), source: HDFS },
  nodeOrders: {
    ...countSetting("copies that the name node schedules per live node and heartbeat", 2, 1),
    source: "HDFS, BlockManager.computeDatanodeWork: the replication work multiplier",
  },
  streams: countSetting("copies under way at a time in the whole store; 0: no limit", 0),
  streamRate: bandwidth(
    "cap on the bandwidth of one copy, as in GFS; for HDFS, set it to the bandwidth of the link",
    50e6,
    GFS,
  ),
  diskRate: bandwidth("bandwidth of a node's disks, for reads and writes together", 800e6, HDFS),
  clientRate: bandwidth("cap on the bandwidth of one client's read or write", 10e9, "no limit"),
  clientNodes: countSetting("last nodes, which only serve clients and hold no blocks", 0),
  patience: timeSetting("time without progress after which a read or write is tried again", 60, "HDFS"),
  copyTimeout: timeSetting("time without progress after which a copy is ordered again", 300, "HDFS"),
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
   * The write path: allocate a pipeline (`place`, `placed`), collect acknowledgments (`stored`), and commit
   * the block (`close`, `closed`). `again` makes the writer restart.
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
  /** Whether a drained node may be removed, given whether a block is still being written to it. */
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
    "a block that has a copy left gets its others back, and not all on one rack if another has a node",
  assumes: "one name node, whose map of blocks survives a crash; data nodes keep their blocks on disk",
  leavesOut:
    "the sizes of written blocks (repair copies whole ones), files and directories, checksums, balancing, moving copies when a rack comes back, clients of erasure-coded blocks",
  parameters,
  defaults: { nodes: 31, clients: "none", horizon: "2 h", bandwidth: "1 Gbit/s" },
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
        `block-store: nodes must be >= ${2 + settings.clientNodes}, a name node, a data node and ${settings.clientNodes} for clients, got ${nodes}`,
      );
    const { copies, rebuiltFrom } = settings;
    if (rebuiltFrom > 1 && Math.min(copies, dataNodesOf(settings, nodes)) <= rebuiltFrom)
      throw new DomainError(
        `block-store: copies must be > rebuiltFrom = ${rebuiltFrom}, on as many data nodes, got ${copies} on ${dataNodesOf(settings, nodes)}`,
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
        "block-store: rebuiltFrom must be 1 where clients read and write: of erasure codes only repair is simulated",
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
  moments: {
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
      ? `${node.missing} copies missing, ${node.copying.size} being made`
      : `data node`,
  counts: (node): Counts =>
    node.role === "name node" ? { atOneCopy: node.atOneCopy, lost: node.lost, restored: node.restored } : {},
  measures: {
    repairTime: observed({
      title: "time without a copy",
      meaning: "from the last heartbeat of a dead node until a copy that it held exists again",
    }),
    atOneCopy: {
      dimension: "one",
      title: "blocks with one copy left",
      meaning: "blocks that the death of a node left with one copy",
      of: total("atOneCopy"),
    },
    lostBlocks: {
      dimension: "one",
      title: "blocks without a copy",
      meaning: "blocks that the death of a node left without any copy, until one comes back",
      of: total("lost"),
      isLoss: true,
    },
    restored: {
      dimension: "one",
      title: "copies made again",
      meaning: "copies that repair has made",
      of: total("restored"),
    },
  },
};
