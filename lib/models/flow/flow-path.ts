/**
 * Follows one operation through its message flow to find when each message arrives and when the client gets
 * its reply.
 *
 * Each of these times is a sum of two parts. Link and disk delays are random and kept as distributions
 * (`atoms.ts`). Service and queueing times at CPUs and NICs are taken at their means. The vote that completes
 * a quorum is found with order statistics (`decision.ts`).
 */

import { decidingVote, kthInStep, kthTimes, type Voter } from "../consensus/decision.ts";
import type { Atoms } from "../consensus/quorums/atoms.ts";
import { earliestVotes } from "./earliest-votes.ts";
import {
  bytesOf,
  costsOfFlow,
  type FlowCosts,
  onWire,
  receiveTime,
  replyBytes,
  replyLinkShare,
  replyTime,
  requestBytes,
  requestShare,
  sendTime,
} from "./flow-load.ts";
import type { Delay, Passed } from "./link-distribution.ts";
import type { Action, Flow, Quorum } from "./message-flow.ts";
import {
  afterWork,
  anyOf,
  decidedAt,
  durable,
  heldUp,
  joinOf,
  queuedAt,
  type RandomTime,
  sent,
  startOfPath,
} from "./random-time.ts";
import { sharingDelays } from "./shared-link.ts";
import { lastFlight } from "./tcp-delays.ts";
import { spreadOfWaits } from "./voter-queues.ts";

/**
 * The service time of a job. `variance` excludes the effect of varying payload sizes. `payloads` is the
 * number of operation payloads that the job handles.
 */
export interface Job {
  mean: number;
  variance: number;
  payloads: number;
}

/** One branch of a `oneOf` action. `choice` identifies the action. */
export interface Branch {
  readonly choice: number;
  readonly chance: number;
}

/** The message or request that led to a job, directly or through a disk write. */
export interface Trigger {
  /** −1 for a client. */
  readonly sender: number;
  readonly bytes: number;
  /** The longest transmission time on the links that it passed last, before the receiver's link. */
  readonly spacing: number;
  /** The mean CPU time of the job that sent it, without commands. */
  readonly sendingJob: number;
  /** The CPU time of the commands for which it waited. */
  readonly commands: number;
}

/**
 * One job that an operation runs on a node's CPU: a message handler, or its continuation after a disk write.
 */
export interface Turn {
  readonly node: number;
  /**
   * Mean time at which this job arrives at the CPU. Among the jobs that handle a quorum's votes, the k-th job
   * is given the mean arrival time of the k-th fastest vote.
   */
  time: number;
  readonly arrival: number;
  /**
   * Number of earlier jobs on this node in the causal chain that led to this job. Jobs with the same `visit`
   * do not cause each other, so the gaps between their arrivals do not depend on this CPU. A job with a
   * higher `visit` is caused by a job with a lower `visit`.
   */
  readonly visit: number;
  readonly job: Job;
  /** The part of the CPU time in `job` that executes commands. */
  commands: number;
  /** The part of the CPU time in `job` that is spent receiving the triggering message. */
  readonly receiveCost: number;
  /** Transmission time of all messages that this CPU job sends. */
  readonly port: Job;
  /**
   * Sender of the message that triggered this job. It is −1 for a client, or null if a completed disk write
   * triggered the job.
   */
  readonly from: number | null;
  readonly trigger: Trigger;
  /**
   * Whether the triggering message was sent when a disk write on its sender completed. Such messages arrive
   * in bursts.
   */
  readonly inBurst: boolean;
  branch: Branch | null;
  /** Whether this job was merged into the equivalent job of another `oneOf` branch. */
  dropped: boolean;
  /**
   * One entry for each quorum in which this job casts a vote. `share` is the probability that this vote
   * completes the quorum. `ending` is the index of the job that runs the quorum's actions once the quorum is
   * complete.
   */
  readonly decides: { readonly share: number; readonly ending: number }[];
}

/** The delay that each resource adds, given the load from all operations. */
export interface Stations {
  /** Wait at a node's CPU. A message has a `sender`, and the work after a disk write has none. */
  cpu(node: number, sender?: number): number;
  /** Wait of a job's commands, which take `seconds`, beyond the job's own wait. They may be part of a burst. */
  commands(turn: Turn, seconds: number, inBurst: boolean): number;
  /**
   * Wait of a vote behind its voter's commands, if the quorum's `votersExecute`. That wait shortens the one at the
   * collecting node by as much, as at two servers with equal, constant service times in tandem.
   */
  absorbed(quorum: Quorum, turn: Turn): number;
  /** Extra time that the CPU job with index `turn` waits behind other jobs of the same operation. */
  own(turn: number): number;
  /**
   * Mean CPU time of the job with index `turn`. It includes the expected work that follows if this job
   * completes a quorum, but no commands.
   */
  job(turn: number): number;
  /** Wait at a node's egress link of a message whose job was triggered by `sender`. */
  egress(node: number, sender: number): number;
  /** Utilization of that link. */
  egressBusy(node: number): number;
  /** Time that a message waits for the TCP window of its connection. */
  window(from: number, to: number, bytes: number): number;
  ingress(node: number, from: number): number;
  /** Wait of a request behind other requests at a node's incoming link, beyond its wait at the CPU. */
  entry(node: number): number;
  /**
   * Time that a message waits behind the rest of its burst. A burst consists of the messages that node `from`
   * sends when one disk write completes.
   */
  burstWait(from: number, to: number, takeIn: number): number;
  /**
   * Returns the delay of a message on a link, along with two probabilities: that the message leaves the link
   * as the first of a burst, and that no earlier message blocked it on the link.
   *
   * @param alone probability that the message is the first of its burst when it enters the link
   * @param held whether the message is sent when a disk write completes
   * @param chance probability that an operation sends this message
   */
  link(from: number, to: number, alone: number, held: boolean, chance: number): Passed;
  /** Time until a record is durable, including queueing. Null if nodes have no disks. */
  disk(node: number): Delay | null;
  /**
   * A completed disk write can trigger several CPU jobs at once. This is the time that one of them waits
   * behind the others.
   */
  burst(node: number): number;
  /** Further time that a message of such a job waits behind the others, if the link is slower than the CPU. */
  egressBurst(node: number): number;
  /** Whether the voters' disks see the same arrivals and write times, so that their waits are equal. */
  readonly inLockstep: boolean;
  /**
   * Shortens a vote's delay to account for cumulative acks. A later message can overtake the message that
   * carries this vote and acknowledge the same operation sooner.
   */
  overtaken(delay: Atoms, links: Atoms): Atoms;
  /**
   * Lengthens a delay to account for in-order commit, where an operation must also wait for all earlier
   * operations.
   *
   * @param links the same delay without disk writes
   * @param elsewhere fraction of earlier operations that took a different `oneOf` branch. Operations that
   *   were blocked together on a link count as a single operation.
   * @param written like `elsewhere`, but operations that shared a disk write also count as a single operation
   */
  inOrder(delay: Atoms, links: Atoms, elsewhere: number, written: number): Atoms;
}

/**
 * The progress of a message handler, measured from its start. `cpu` is the CPU time used so far. `port` is
 * the time at which the NIC finishes transmitting the messages sent so far.
 */
interface Progress {
  readonly cpu: number;
  readonly port: number;
  /** In a `oneOf` branch: the delay from sharing the link with the handler's other messages. */
  readonly shared?: number;
}

interface Vote {
  readonly moment: RandomTime;
  readonly turn: number;
  readonly weight: number;
  readonly visits: readonly number[];
  /**
   * True if this vote's arrival time does not yet include the wait behind the operation's other CPU jobs.
   * That wait is added once the arrival times of all votes are known.
   */
  readonly early: boolean;
  /** Probability that another operation's vote took the same `oneOf` branch as this vote. */
  readonly sameBranch: number;
}

type Cast = Omit<Vote, "weight" | "sameBranch">;

/** The reply to the client. */
export interface Answer {
  /** The node that sends the reply. */
  readonly node: number;
  /** When the node sends the reply. */
  readonly moment: RandomTime;
  /** Additional time until the reply has left the NIC. It applies only to replies that use the link. */
  readonly egress: number;
}

const NEVER = -1;
const CLIENT = -1;
/** Queue indexes. Each node has two: its CPU, followed by its egress link. */
export const cpuQueue = (node: number): number => 2 * node;
export const portQueue = (node: number): number => 2 * node + 1;

/** Returns a copy of `visits` with one more visit to `node`. */
const withVisit = (visits: readonly number[], node: number): number[] =>
  visits.map((visit, i) => (i === node ? visit + 1 : visit));

/** Returns the weight of a branch's work in a CPU job: its probability, if all branches of a `oneOf` share the job. */
const partOf = (turn: Turn, branch: Branch | null): number =>
  turn.branch === branch ? 1 : (branch?.chance ?? 1);

/** Whether a reply passes the copies that wait at a link. TCP sends a large value in pieces, between other messages. */
function passesCopies(costs: FlowCosts): boolean {
  const { splitBytes = 0 } = costs;
  return splitBytes > 0 && requestBytes(costs) > splitBytes && replyBytes(costs) < splitBytes;
}

/** Traces one operation through a message flow, using the current estimates of the delay at each resource. */
export class FlowPath {
  readonly turns: Turn[] = [];
  /** The reply that ends the commit latency. */
  answer: Answer | null = null;
  /** All replies, if the client waits for several. */
  readonly answers: Answer[] = [];
  private readonly flow: Flow;
  private readonly votes = new Map<string, Vote[]>();
  private readonly costs: FlowCosts;
  private readonly stations: Stations;
  private readonly remoteShare: number;
  private choices = 0;

  constructor(nodes: number, flow: Flow, remoteShare: number, costs: FlowCosts, stations: Stations) {
    this.costs = costsOfFlow(costs, flow);
    this.flow = flow;
    this.stations = stations;
    this.remoteShare = remoteShare;
    const onLink = requestShare(costs, remoteShare, flow);
    const meanRequestBytes = onLink * requestBytes(costs, flow);
    const entered = afterWork(
      startOfPath(meanRequestBytes * costs.ingressPerByte, 2 * nodes),
      0,
      onLink * stations.ingress(flow.at, CLIENT),
    );
    // Requests that wait at the incoming link wait that much less at the outgoing one, so both count as one queue.
    const start = queuedAt(entered, portQueue(flow.at), onLink * stations.entry(flow.at));
    const visits = new Array<number>(nodes).fill(NEVER);
    const request = { sender: CLIENT, bytes: meanRequestBytes, spacing: 0, sendingJob: 0, commands: 0 };
    this.receive(flow.does, flow.at, start, request, onLink, visits, null, false);
    for (const quorum of flow.quorums) this.decide(quorum);
  }

  private newTurn(
    node: number,
    receiveCost: number,
    time: number,
    visit: number,
    from: number | null,
    trigger: Trigger,
    inBurst: boolean,
    branch: Branch | null,
  ): number {
    const job = { mean: 0, variance: 0, payloads: 0 };
    const port = { mean: 0, variance: 0, payloads: 0 };
    this.turns.push({
      node,
      receiveCost,
      time,
      arrival: time,
      visit,
      job,
      commands: 0,
      port,
      from,
      trigger,
      inBurst,
      branch,
      dropped: false,
      decides: [],
    });
    return this.turns.length - 1;
  }

  /** Processes a message or client request that arrives at a node's CPU. */
  private receive(
    actions: readonly Action[],
    node: number,
    arrival: RandomTime,
    trigger: Trigger,
    payloads: number,
    visits: readonly number[],
    branch: Branch | null,
    inBurst: boolean,
  ): void {
    const { costs, stations } = this;
    const { sender: from, bytes } = trigger;
    const visit = visits[node] + 1;
    const time = receiveTime(bytes, costs) + (from === CLIENT ? (costs.requestMore ?? 0) : 0);
    const turn = this.newTurn(node, time, arrival.mean, visit, from, trigger, inBurst, branch);
    const { job } = this.turns[turn];
    job.mean += time;
    job.variance += costs.cpuReceiveScv * costs.cpuReceive ** 2;
    job.payloads += payloads;
    // A vote also waits behind the other CPU jobs of its operation. That wait depends on the arrival times of
    // all votes, so `decide` adds it later.
    const votes = actions.some((action) => "vote" in action);
    const burstWait = inBurst ? stations.burstWait(from, node, time) : 0;
    const queued = queuedAt(arrival, cpuQueue(node), stations.cpu(node, from));
    const taken = afterWork(queued, time, burstWait + (votes ? 0 : stations.own(turn)));
    const after = withVisit(visits, node);
    this.act(actions, node, turn, taken, after, branch, false, votes);
  }

  /** Runs a handler's actions, starting at `begun`. */
  private act(
    actions: readonly Action[],
    node: number,
    first: number,
    begun: RandomTime,
    seen: readonly number[],
    branch: Branch | null,
    written: boolean,
    unplaced: boolean,
    progress: Progress = { cpu: 0, port: 0 },
  ): Progress {
    const { costs, stations } = this;
    let turn = first;
    let at = begun;
    let visits = seen;
    let held = written;
    let early = unplaced;
    let commands = 0;
    let { cpu, port } = progress;
    const spend = (time: number, payloads: number, scv = costs.cpuSendScv): void => {
      const part = partOf(this.turns[turn], branch);
      const { job } = this.turns[turn];
      job.mean += part * time;
      job.variance += part * scv * costs.cpuSend ** 2;
      job.payloads += part * payloads;
      cpu += time;
    };
    const transmit = (bytes: number, payloads: number, share: number): void => {
      const part = share * partOf(this.turns[turn], branch);
      const out = this.turns[turn].port;
      out.mean += part * bytes * costs.egressPerByte;
      out.payloads += part * payloads;
      port = Math.max(port, cpu) + bytes * costs.egressPerByte;
    };
    const sharing = sharingDelays(actions, costs);
    for (const [i, action] of actions.entries()) {
      if ("send" in action) {
        const { send, to, does } = action;
        const bytes = bytesOf(send, costs);
        spend(sendTime(bytes, costs), send.operations);
        transmit(onWire(bytes, costs), send.operations, 1);
        const alone = port + sharing[i] + (turn === first ? (progress.shared ?? 0) : 0);
        const link = stations.link(node, to, at.alone, held, branch?.chance ?? 1);
        const arrival = this.arrive(this.leave(at, alone, turn, to, bytes), link, node, to, bytes);
        const trigger = this.sentBy(turn, bytes, commands);
        this.receive(does, to, arrival, trigger, send.operations, visits, branch, held);
      } else if ("persist" in action) {
        const disk = stations.disk(node);
        if (disk === null) continue;
        const ended = durable(afterWork(at, cpu, 0), disk.delay, disk.alone);
        visits = withVisit(visits, node);
        turn = this.newTurn(node, 0, ended.mean, visits[node], null, this.turns[turn].trigger, false, branch);
        const behind = afterWork(ended, 0, stations.burst(node) + stations.own(turn));
        at = queuedAt(behind, cpuQueue(node), stations.cpu(node));
        [cpu, port, held, early] = [0, stations.egressBurst(node), true, false];
      } else if ("answer" in action) {
        spend(replyTime(costs), 0);
        transmit(replyBytes(costs), 0, replyLinkShare(costs, this.flow, node, this.remoteShare));
        const queue = stations.egress(node, this.turns[turn].trigger.sender);
        const egress = passesCopies(costs) ? replyBytes(costs) * costs.egressPerByte : port - cpu + queue;
        this.addAnswer({ node, moment: afterWork(at, cpu, 0), egress });
      } else if ("compute" in action) spend(action.compute, 0, 0);
      else if ("execute" in action) {
        at = this.afterCommands(at, turn, action.execute, held);
        commands = action.execute;
        spend(action.execute, 0, 0);
      } else if ("wait" in action) at = afterWork(at, 0, action.wait);
      else if ("oneOf" in action) {
        const choice = this.choices++;
        const chance = 1 / action.oneOf.length;
        const before = { cpu, port, shared: sharing[i] };
        const ends = action.oneOf.map((one) =>
          this.act(one, node, turn, at, visits, { choice, chance }, held, early, before),
        );
        cpu = ends.reduce((sum, end) => sum + chance * end.cpu, 0);
        port = ends.reduce((sum, end) => sum + chance * end.port, 0);
      } else this.addVote(action, { moment: afterWork(at, cpu, 0), turn, visits, early });
    }
    return { cpu, port };
  }

  private addAnswer(answer: Answer): void {
    const { at, replies = 1 } = this.flow;
    if (replies > 1) this.answers.push(answer);
    if (replies === 1 || answer.node === at) this.answer = answer;
  }

  /** Records the commands of the job with index `turn`, and returns when they start. */
  private afterCommands(at: RandomTime, turn: number, seconds: number, held: boolean): RandomTime {
    const job = this.turns[turn];
    job.commands += seconds;
    return queuedAt(at, cpuQueue(job.node), this.stations.commands(job, seconds, held || job.inBurst));
  }

  /** Describes a message that the job with index `turn` sends. */
  private sentBy(turn: number, bytes: number, commands: number): Trigger {
    const { node, trigger } = this.turns[turn];
    const { egressPerByte, ingressPerByte } = this.costs;
    const spacing = Math.max(bytes * egressPerByte, trigger.bytes * ingressPerByte);
    return { sender: node, bytes, spacing, sendingJob: this.stations.job(turn), commands };
  }

  private addVote({ vote: quorum, weight = 1 }: Extract<Action, { vote: string }>, cast: Cast): void {
    this.votes.set(quorum, [...(this.votes.get(quorum) ?? []), { ...cast, weight, sameBranch: 1 }]);
  }

  /** Returns when a message has passed its link and its receiver's NIC. */
  private arrive(
    left: RandomTime,
    link: ReturnType<Stations["link"]>,
    from: number,
    to: number,
    bytes: number,
  ): RandomTime {
    const slower = Math.max(0, bytes * (this.costs.ingressPerByte - this.costs.egressPerByte));
    return afterWork(sent(left, link.delay, link.alone, link.free), slower, this.stations.ingress(to, from));
  }

  /** Returns when a message has left its sender. Without other operations, that is `alone` seconds after `at`. */
  private leave(at: RandomTime, alone: number, turn: number, to: number, bytes: number): RandomTime {
    const { stations, costs } = this;
    const { node: from, trigger } = this.turns[turn];
    const queue = stations.egress(from, trigger.sender);
    const window = stations.window(from, to, bytes);
    const last = lastFlight(bytes, costs.tcpWindow ?? 0) * bytes * costs.egressPerByte;
    // The waits for the link and for the window overlap.
    const held = window > 0 ? Math.max(0, window + last - alone - queue) : 0;
    return queuedAt(afterWork(at, alone, held), portQueue(from), queue);
  }

  /** Finds the vote that completes a quorum, then runs the quorum's actions. */
  private decide(quorum: Quorum): void {
    const { name, at: node, needed, among, cumulative, inStep, inOrder, verifies, does } = quorum;
    const { turns, stations } = this;
    const all = this.mergeBranchVotes(this.votes.get(name) ?? []);
    const votes =
      among === undefined ? all : earliestVotes(all, among, ({ turn }) => turns[turn].from ?? node, node);
    const mergeBranchVotes = joinOf(votes, cumulative === true ? stations.overtaken : undefined);
    const { voters, byLinks } = mergeBranchVotes;
    const lastOf = (of: readonly Voter[]) =>
      inStep === true || (stations.inLockstep && votes.every(({ weight }) => weight === 1))
        ? kthInStep(of, needed)
        : decidingVote(of, needed);
    const last = lastOf(voters);
    const moment = decidedAt(mergeBranchVotes, last, byLinks === voters ? last : lastOf(byLinks));
    const place = this.placeVotes(all, needed, among === undefined ? null : moment.mean);
    if (verifies) {
      const early = all.map(({ turn }) => turns[turn]).filter(({ time }) => time <= turns[place].time);
      const latest = new Set([turns[place], ...early.sort((a, b) => b.time - a.time)]);
      for (const { job } of [...latest].slice(0, verifies.votes)) job.mean += verifies.each;
    }
    for (const [v, share] of last.byVoter.entries())
      turns[votes[v].turn].decides.push({ share, ending: place });
    const byMessage = last.byVoter.reduce((sum, p, v) => sum + (votes[v].early ? p : 0), 0);
    const behind = byMessage * (stations.own(place) + this.burstDecisionWait(place));
    // Fraction of earlier operations whose votes took different `oneOf` branches than this operation's votes.
    const elsewhere = 1 - all.reduce((product, vote) => product * vote.sameBranch, 1);
    const ordered =
      inOrder === true
        ? heldUp(moment, (delay, links) =>
            stations.inOrder(delay, links, elsewhere * moment.free, elsewhere * moment.alone),
          )
        : moment;
    // If every vote was triggered by a completed disk write, the votes arrive in bursts. The actions that
    // follow the quorum then also run in bursts.
    const isWritten = all.every(({ turn }) => turns[turn].from === null || turns[turn].inBurst);
    const visits = votes[0].visits.map((_, i) => Math.max(...votes.map((vote) => vote.visits[i])));
    this.act(
      does,
      node,
      place,
      afterWork(
        ordered,
        verifies?.each ?? 0,
        behind + this.spreadAtVoters(votes, needed) - stations.absorbed(quorum, turns[place]),
      ),
      visits,
      turns[place].branch,
      isWritten,
      false,
    );
  }

  /** Returns the time that the random waits at the voters' own links add to a quorum. It can be negative. */
  private spreadAtVoters(votes: readonly Vote[], needed: number): number {
    if (votes.some(({ weight }) => weight !== 1)) return 0;
    const senders = votes.map(({ turn, early }) => (early ? (this.turns[turn].from ?? CLIENT) : CLIENT));
    const queued = votes.map(({ moment }, v) => {
      const voter = senders[v];
      // A wait that other votes have also passed is common to them.
      const isOwn =
        voter !== CLIENT && votes.every((other, w) => w === v || other.moment.queued[portQueue(voter)] === 0);
      const wait = isOwn ? moment.queued[portQueue(voter)] : 0;
      return { time: moment.mean, wait, busy: isOwn ? this.stations.egressBusy(voter) : 0 };
    });
    return spreadOfWaits(queued, needed);
  }

  /**
   * Returns the extra wait of a vote that arrives in a burst. Earlier votes in the burst may complete the
   * quorums of other operations, and this vote waits for the CPU work that follows. The CPU time to receive
   * the earlier votes is not included here.
   */
  private burstDecisionWait(turn: number): number {
    const { stations } = this;
    const { from, inBurst, node, receiveCost } = this.turns[turn];
    if (!inBurst || from === null) return 0;
    return stations.burstWait(from, node, stations.job(turn)) - stations.burstWait(from, node, receiveCost);
  }

  /**
   * Merges equivalent votes across `oneOf` branches. The k-th vote of each branch is merged into a single
   * vote, whose arrival time is a mixture of the merged votes' arrival times.
   */
  private mergeBranchVotes(votes: readonly Vote[]): readonly Vote[] {
    const { turns } = this;
    const branchOf = ({ turn }: Vote): Branch | null => turns[turn].branch;
    if (votes.every((vote) => branchOf(vote) === branchOf(votes[0]))) return votes;
    const met: Vote[] = [];
    const cast = new Map<Branch, number>();
    const places = votes.map((vote) => {
      const branch = branchOf(vote);
      if (branch === null) return "";
      const nth = cast.get(branch) ?? 0;
      cast.set(branch, nth + 1);
      return `${branch.choice} ${nth}`;
    });
    const seen = new Set<string>();
    for (const [v, vote] of votes.entries()) {
      const branch = branchOf(vote);
      if (branch === null) met.push(vote);
      else if (!seen.has(places[v])) {
        seen.add(places[v]);
        const same = votes.filter((_, other) => places[other] === places[v]);
        met.push({ ...vote, moment: anyOf(same.map(({ moment }) => moment)), sameBranch: branch.chance });
        for (const { turn } of same) turns[turn].dropped = turn !== vote.turn;
        turns[vote.turn].time = same.reduce((sum, { turn }) => sum + turns[turn].time, 0) / same.length;
        turns[vote.turn].branch = null;
      }
    }
    return met;
  }

  /**
   * Assigns arrival times to the CPU jobs that handle the votes. The k-th job gets the mean arrival time of
   * the k-th vote to arrive. Returns the index of the job that completes the quorum.
   *
   * @param decided the time at which the quorum completes, if only some votes count (`among`); otherwise null
   */
  private placeVotes(votes: readonly Vote[], needed: number, decided: number | null): number {
    const { turns } = this;
    const { behind, voters } = joinOf(votes);
    // A vote reaches the CPU slightly before it counts toward the quorum, because the CPU must first receive
    // the message.
    const early = votes.map(({ moment, turn }) => moment.mean - turns[turn].arrival);
    const times = kthTimes(
      voters.map((voter, v) => ({ ...voter, offset: behind + voter.offset - early[v] })),
    );
    const sorted = votes.map(({ turn }) => turn).sort((a, b) => turns[a].arrival - turns[b].arrival);
    for (const [k, turn] of sorted.entries()) turns[turn].time = times[k];
    if (decided === null && votes.every(({ weight }) => weight === 1)) return sorted[needed - 1];
    const taken = early.reduce((sum, time) => sum + time, 0) / early.length;
    const by = decided ?? decidingVote(voters, needed).mean + behind;
    const before = times.filter((time) => time + taken <= by).length;
    return sorted[Math.max(0, before - 1)];
  }
}
