/**
 * The outcome of two concurrent, interfering EPaxos commands: which takes the slow path, and which depends on
 * the other.
 *
 * See Moraru, Andersen, and Kaminsky, "There Is More Consensus in Egalitarian Parliaments", SOSP 2013, §4.3.
 * A replica that has already seen the other command reports it as a dependency. If the fast quorum's replies
 * differ, the command leader runs a second round with a majority. A command executes only after its
 * dependencies are known to be committed.
 */

/** The model input that selects which replies can commit a command on the fast path. */
export const FAST_VOTES = {
  kind: "choice",
  choices: ["first", "named"],
  default: "first",
  tex: "\\mathit{votes}",
  meaning:
    'condition for committing on the fast path: with "first", the first replicas to reply must report no conflict; with "named", preselected replicas must agree with each other',
} as const;

type Matrix = readonly (readonly number[])[];

/** Number of time steps in the longest round trip. */
const TICKS = 80;
/**
 * Length of the time window in which to look for interfering commands before and after a request, in
 * multiples of the longest round trip. A command's dependency is submitted at most one one-way delay after
 * the command. The dependency then commits within two round trips, and its commit message takes another
 * one-way delay. A one-way delay is at most a round trip, so 4 is enough.
 */
const REACH = 4;

/** The outcome of a command that interferes with one other command. */
export interface PairOutcome {
  readonly fast: boolean;
  /** Seconds from the request until the command leader commits the command. */
  readonly committed: number;
  /** Whether this command depends on the interfering command. */
  readonly waits: boolean;
}

/** Pairwise command outcomes for replicas with fixed delays. Any replica can be a command leader. */
export class EPaxosPairs {
  private readonly delays: Matrix;
  private readonly named: boolean;
  private readonly majority: number;
  /**
   * For each command leader, the other replicas in order of increasing round-trip time. Ties are broken by
   * node ID, starting from the ID after the leader's.
   */
  private readonly others: readonly (readonly number[])[];
  private readonly peers: number;
  /**
   * Length of a time step, in seconds. Interfering commands are considered for `windowTicks` steps before and
   * after a request.
   */
  readonly tick: number;
  readonly windowTicks = REACH * TICKS;
  private readonly outcomes: readonly (readonly (readonly PairOutcome[])[])[];

  /**
   * @param delays one-way delays between replicas, in seconds
   * @param fastQuorum size of the fast quorum, including the leader
   * @param named whether the replies need only match each other, rather than the leader's own dependencies
   */
  constructor(delays: Matrix, fastQuorum: number, named = true) {
    this.named = named;
    this.delays = delays;
    this.majority = (delays.length >> 1) + 1;
    this.peers = fastQuorum - 1;
    const away = (leader: number, other: number) => (other - leader + delays.length) % delays.length;
    this.tick =
      Math.max(...delays.map((_, a) => Math.max(...delays.map((__, b) => this.round(a, b))))) / TICKS;
    this.others = delays.map((_, leader) =>
      delays
        .map((__, other) => other)
        .filter((other) => other !== leader)
        .sort((a, b) => this.round(leader, a) - this.round(leader, b) || away(leader, a) - away(leader, b)),
    );
    const offsets = Array.from(
      { length: 2 * this.windowTicks },
      (_, i) => (i - this.windowTicks + 0.5) * this.tick,
    );
    this.outcomes = delays.map((_, leader) =>
      delays.map((__, other) =>
        leader === other ? [] : offsets.map((after) => this.outcome(leader, other, after)),
      ),
    );
  }

  private round(a: number, b: number): number {
    return this.delays[a][b] + this.delays[b][a];
  }

  /** Returns the commit latency, in seconds, of a command with no conflict. */
  alone(leader: number): number {
    return this.peers === 0 ? 0 : this.round(leader, this.others[leader][this.peers - 1]);
  }

  /**
   * Number of seconds before and after a request in which interfering commands are considered. No conflicting
   * command takes longer than this.
   */
  get reach(): number {
    return this.tick * this.windowTicks;
  }

  /** Returns the one-way delay between two replicas, in seconds. */
  delay(from: number, to: number): number {
    return this.delays[from][to];
  }

  /**
   * Returns the outcome of `leader`'s command if the replica `other` receives an interfering command `after`
   * seconds later. `after` may be negative.
   */
  outcome(leader: number, other: number, after: number): PairOutcome {
    const { delays, majority, peers } = this;
    const others = this.others[leader];
    // If the leader already knows of the other command, every reply includes that dependency.
    const known = after + delays[other][leader] < 0;
    let waits = false;
    let alike = true;
    let first = known;
    for (let k = 0; k < others.length; k++) {
      const replica = others[k];
      const heard =
        known || after + (replica === other ? 0 : delays[other][replica]) < delays[leader][replica];
      if (heard) waits = true;
      if (k === 0 && this.named) first = heard;
      if (k < peers && heard !== first) alike = false;
      // The fast path ends when the fast quorum has replied identically. After a mismatch, the slow path
      // starts as soon as a majority has replied.
      if (alike && k === peers - 1) return { fast: true, committed: this.round(leader, replica), waits };
      if (!alike && k >= majority - 2) {
        const again = this.round(leader, others[majority - 2]);
        return { fast: false, committed: this.round(leader, replica) + again, waits };
      }
    }
    return { fast: true, committed: 0, waits }; // A single-replica cluster.
  }

  /**
   * Returns the precomputed outcome of `leader`'s command if `other` receives an interfering command `offset`
   * time steps later. A negative offset means earlier. The outcome is evaluated at the midpoint of the step.
   */
  at(leader: number, other: number, offset: number): PairOutcome {
    return this.outcomes[leader][other][offset + this.windowTicks];
  }

  /**
   * Returns each latency that a command of `leader` can have on the slow path. Each latency comes with a
   * `count`: the expected number of other commands that arrive at the right time to cause that latency,
   * assuming that they all interfere.
   */
  slowOf(leader: number, rates: readonly number[]): { readonly committed: number; readonly count: number }[] {
    const counts = new Map<number, number>();
    for (const [other, rate] of rates.entries()) {
      if (other === leader) continue;
      for (let offset = -this.windowTicks; offset < this.windowTicks; offset++) {
        const { fast, committed } = this.at(leader, other, offset);
        if (!fast) counts.set(committed, (counts.get(committed) ?? 0) + rate * this.tick);
      }
    }
    return [...counts].map(([committed, count]) => ({ committed, count })).filter(({ count }) => count > 0);
  }
}
