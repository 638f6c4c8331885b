/**
 * Follows the leader and the entry node of a run from node to node, and measures the load of their roles.
 *
 * The engine polls this watch with its periodic checks and after each election, so events cost nothing extra. A role
 * that nobody holds, as during an election, stays with its last holder.
 */
import type { NodeId, SystemSpec } from "../../../core/spec/system.ts";
import type { AnyProtocol } from "../../protocol.ts";
import type { Clients } from "../clients/clients.ts";
import type { Place } from "../clients/places.ts";
import type { TimedEngine } from "../engine.ts";
import { busiestOver, type Halves } from "../load-watch.ts";
import { type TrafficCounts, trafficBetween } from "../network/traffic.ts";
import { firstLeader, hasLeader } from "../node-roles.ts";
import { resourceSampler, trafficUntil } from "../readings.ts";
import type { RunResult } from "../run.ts";
import { Seating, type Totals } from "./seating.ts";

/** The counters of a period by seat (see `Seating`), in which each role stays where it began. */
export interface RoleCounters {
  /** The utilizations by the seats of the leader and its followers. */
  readonly ofLeader: RunResult["utilisation"];
  /** The rest are by the seats of the roles that `nodeRoles` names. */
  readonly utilisation: RunResult["utilisation"];
  readonly byNode?: Halves | undefined;
  readonly traffic?: readonly TrafficCounts[];
}

/** The totals at one instant, by the seats of the leader and by those of the named roles. */
export type SeatedTotals = Readonly<Record<"leader" | "roles", Totals>>;

export class RoleWatch {
  private readonly engine: TimedEngine;
  private readonly clients: Clients | null;
  private readonly countsTraffic: boolean;
  private readonly sampleAt: ReturnType<typeof resourceSampler>;
  private readonly leader: Seating;
  /** Null if the roles are the protocol's own, or if all nodes have the same one. */
  private readonly roles: Seating | null = null;
  /** The clients whose node has the role of `roles`, if that is the entry node. */
  private readonly entering: Place | undefined;
  /** The clients of the first leader. Their node stands for the leader of a protocol without a stable one. */
  private readonly firstClients: Place | undefined;
  private readonly leads: AnyProtocol["leads"];
  /** Whether `leader` follows the elections. Otherwise, the first node has never been a leader. */
  private isElected: boolean;
  /** Whether at most one node led at the start. In a sharded system, a further leader replaces no other. */
  private isSole: boolean | undefined;
  /** What each node did at the last poll. */
  private readonly stances: ("leads" | "follows" | "down")[] = [];

  constructor(
    engine: TimedEngine,
    protocol: AnyProtocol,
    system: SystemSpec,
    clients: Clients | null,
    countsTraffic: boolean,
  ) {
    this.engine = engine;
    this.clients = clients;
    this.countsTraffic = countsTraffic;
    this.sampleAt = resourceSampler(engine, protocol);
    this.leads = protocol.rotatesLeader ? undefined : protocol.leads;
    this.isElected = hasLeader(protocol, system);
    this.leader = new Seating(engine.nodes, firstLeader(system));
    engine.roles = this;
    if (protocol.role !== undefined) return;
    if (this.isElected) this.roles = this.leader;
    // Without faults, a client that is sent to another node for some of its requests has not moved.
    const places = system.faults?.length && !this.isElected ? (clients?.places ?? []) : [];
    this.firstClients = places.find(({ target }) => target === this.leader.holder);
    if (places.length !== 1 || places[0].runsHandlers) return;
    this.entering = places[0];
    this.roles = new Seating(engine.nodes, places[0].target);
  }

  /** Hands each role to the node that now holds it. */
  poll(): void {
    const { entering, roles, leader } = this;
    this.handOver(leader, this.electedLeader() ?? this.firstClients?.target ?? leader.holder);
    if (entering && roles) this.handOver(roles, entering.target);
  }

  private handOver(seating: Seating, successor: NodeId): void {
    if (successor !== seating.holder) seating.handOver(successor, this.totalsAt(this.engine.eventTime));
  }

  /** Returns the present leader, or else the last one. Returns null if elections do not decide who the leader is. */
  private electedLeader(): NodeId | null {
    const { engine, leads, stances } = this;
    if (leads === undefined) return null;
    let leaders = 0;
    let newcomer: NodeId | undefined;
    for (let node = 0; node < engine.nodes; node++) {
      const stance = !engine.isNodeUp(node) ? "down" : leads(engine.states[node]) ? "leads" : "follows";
      if (stance === "leads") leaders++;
      // A node that leads as soon as it has restarted only remembers an old term.
      if (stance === "leads" && stances[node] === "follows") newcomer = node;
      stances[node] = stance;
    }
    const { holder } = this.leader;
    this.isSole ??= leaders <= 1;
    this.isElected ||= stances[holder] !== "follows";
    if (!this.isElected) return null;
    // A deposed leader on the other side of a partition still believes that it leads.
    if (stances[holder] === "leads") return this.isSole ? (newcomer ?? holder) : holder;
    return newcomer ?? (leaders > 0 ? stances.indexOf("leads") : holder);
  }

  private totalsAt(time: number): Totals {
    const { engine, clients } = this;
    const traffic = this.countsTraffic ? trafficUntil(engine, clients, time) : undefined;
    return { ...this.sampleAt(time), busy: engine.busyUntil(time), traffic };
  }

  private get hasMoved(): boolean {
    return this.leader.hasMoved || this.roles?.hasMoved === true;
  }

  /** Rearranges totals that have just been read. */
  seated(totals: Totals): SeatedTotals {
    return { leader: this.leader.bySeat(totals), roles: this.roles?.bySeat(totals) ?? totals };
  }

  /** Describes a run without halves. Its traffic counts from the start, and its utilizations from `from`, if given. */
  untilEnd(from: SeatedTotals | null): { readonly byRole?: RoleCounters } {
    if (!this.hasMoved) return {};
    const end = this.seated(this.totalsAt(this.engine.end));
    const { traffic } = end.roles;
    return { byRole: { ...this.utilizations(from, end), ...(traffic && { traffic: [traffic] }) } };
  }

  private utilizations(
    from: SeatedTotals | null,
    to: SeatedTotals,
  ): Pick<RoleCounters, "ofLeader" | "utilisation"> {
    const by = (seats: keyof SeatedTotals): RunResult["utilisation"] =>
      this.engine.utilisationBetween(from?.[seats].busy ?? null, to[seats].busy);
    return { ofLeader: by("leader"), utilisation: by("roles") };
  }

  /** Describes a period from the totals at its start, its middle, and its end. Returns nothing if no role has moved. */
  between(samples: readonly SeatedTotals[], requests: number): { readonly byRole?: RoleCounters } {
    if (!this.hasMoved) return {};
    const totals = samples.map(({ roles }) => roles);
    const [start, middle, end] = totals.map(({ traffic }) => traffic);
    return {
      byRole: {
        ...this.utilizations(samples[0], samples[2]),
        byNode: busiestOver(totals, requests).byNode,
        ...(start &&
          middle &&
          end && { traffic: [trafficBetween(start, middle), trafficBetween(middle, end)] }),
      },
    };
  }
}
