/**
 * The dispatcher role, which routes requests and handles timeouts, retries, hedging, and outlier ejection.
 */
import type { Distribution } from "../../core/distributions.ts";
import { type RandomStream, type RandomStreams, randomStreams } from "../../core/random.ts";
import { serviceOf } from "../../core/service-law.ts";
import type { NodeId, Operation } from "../../simulation/protocol.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { type Attempt, COUNTS, type Part, type Request, sizesOf } from "./dispatcher-attempts.ts";
import { Fifo } from "./fifo.ts";
import { HealthChecks } from "./health-checks.ts";
import { ServerView } from "./knowledge.ts";
import { scalerOf } from "./kubernetes-autoscaler.ts";
import { DelayQueue } from "./pauses.ts";
import type { Scaler } from "./scaling-counts.ts";
import type { BalancerContext } from "./server-node.ts";

interface Deadline {
  readonly ticket: number;
  readonly at: number;
}

/** Capacity of the retry budget's token bucket. */
const MAX_RETRY_TOKENS = 10;
const SEEDS = 2 ** 31;
const TICKETS = 2 ** 50;

/** Seconds before a refused connection is retried (HAProxy 2.6 configuration manual, §4.2, "retries"). */
const RECONNECT_DELAY = 1;

/**
 * Derives a dispatcher's random streams from the protocol's random stream. The first dispatcher is the first
 * user of the protocol's stream, so other code can reproduce that dispatcher's streams by calling this
 * function on a fresh copy of the protocol's stream.
 */
export const streamsOf = (protocol: RandomStream): RandomStreams => randomStreams(protocol.integer(SEEDS));

export class DispatcherNode {
  readonly role = "dispatcher";
  readonly counts = { ...COUNTS };
  readonly know: ServerView;
  readonly attempts = new Map<number, Attempt>();
  readonly scaler: Scaler | null;
  private readonly checks: HealthChecks | null;
  /** Number of requests in flight. */
  open = 0;
  private nextTicket = 0;
  private tokens = MAX_RETRY_TOKENS;
  private readonly settings: BalancerSettings;
  private readonly service: Distribution;
  /**
   * Random stream for the service times of first attempts. Retries and hedged requests do not draw from this
   * stream, so the nth request has the same service time under every policy.
   */
  private readonly firstAttemptStream: RandomStream;
  private readonly copies: RandomStream;
  private readonly jitters: RandomStream;
  private readonly patience = new Fifo<Deadline>();
  private readonly hedges = new Fifo<Deadline>();
  private readonly pauses = new DelayQueue<Part>();
  private readonly ejected = new Fifo<{ readonly server: number; readonly at: number }>();
  private readonly consecutiveTimeouts: Int32Array;
  private readonly mayUseSeveralServers: boolean;
  /** Servers whose process is known to be dead. */
  private readonly dead = new Set<number>();

  constructor(context: BalancerContext) {
    const { settings } = context;
    const streams = streamsOf(context.random);
    this.settings = settings;
    // After a restart, start the attempt IDs at a random number. Late replies to attempts made before the
    // restart then match no new attempt.
    if (context.localTime() > 0) this.nextTicket = context.random.integer(TICKETS);
    this.firstAttemptStream = streams.stream("service");
    this.copies = streams.stream("copies");
    this.jitters = streams.stream("jitter");
    this.service = serviceOf(settings);
    this.consecutiveTimeouts = new Int32Array(settings.servers);
    const { fanOut, hedgeDelay, tied, retries, redispatch } = settings;
    this.mayUseSeveralServers = fanOut > 1 || hedgeDelay > 0 || tied || retries > 0 || redispatch;
    this.scaler = settings.scaleInterval > 0 ? scalerOf(settings) : null;
    this.know = new ServerView(settings, streams.stream("policy"), this.scaler?.target ?? settings.servers);
    this.checks = settings.checkInterval > 0 ? new HealthChecks(settings) : null;
    this.checks?.look(this.know, context);
    if (this.scaler !== null) context.setTimer("scale", settings.scaleInterval);
    if (settings.policy === "controller") context.setTimer("control", settings.controlInterval);
  }

  request(operation: Operation, context: BalancerContext): void {
    const { fanOut, inFlightLimit, retryBudget, tied } = this.settings;
    this.know.time = context.localTime();
    this.counts.requests++;
    this.tokens = Math.min(Math.max(MAX_RETRY_TOKENS, retryBudget), this.tokens + retryBudget);
    if (this.know.members.length === 0 || (inFlightLimit > 0 && this.open >= inFlightLimit)) {
      this.counts.refused++;
      context.refuse(operation, null);
      return;
    }
    this.open++;
    const request = {
      operation,
      left: fanOut,
      over: false,
      triedServers: this.mayUseSeveralServers ? [] : null,
    };
    for (let i = 0; i < fanOut; i++) {
      const tickets = this.settings.cancel ? [] : null;
      const part = {
        request,
        answered: false,
        attempts: 0,
        retries: 0,
        refusals: 0,
        again: null,
        open: 0,
        tickets,
      };
      if (tied) this.launchTied(part, context);
      else this.launch(part, context);
    }
  }

  done(ticket: number, server: number, spent: number, context: BalancerContext): void {
    const attempt = this.attempts.get(ticket);
    if (attempt === undefined) {
      this.counts.late++;
      this.know.policy.answeredLate?.(server, spent);
      return;
    }
    this.know.time = context.localTime();
    this.close(ticket, attempt);
    this.consecutiveTimeouts[attempt.server] = 0;
    this.know.policy.answered?.(attempt.server, this.know.time - attempt.at, spent);
    const { part } = attempt;
    if (part.answered || part.request.over) {
      this.counts.late++;
      return;
    }
    part.answered = true;
    if (this.settings.cancel && part.open > 0) this.cancelOthers(part, context);
    const { request } = part;
    if (--request.left > 0) return;
    request.over = true;
    this.open--;
    this.counts.answered++;
    context.reply(request.operation, request.operation.id);
  }

  /** Handles an attempt that a server dropped, because its queue was full or the attempt was canceled. */
  dropped(ticket: number, full: boolean, context: BalancerContext): void {
    const attempt = this.attempts.get(ticket);
    if (attempt === undefined) return;
    this.know.time = context.localTime();
    this.close(ticket, attempt);
    if (full) {
      this.counts.rejected++;
      this.retry(attempt.part, context);
    } else {
      this.counts.calledOff++;
    }
  }

  /**
   * Handles a notice that a server's process is dead. The first such notice fails the requests in flight to
   * that server. Each later notice represents a refused connection.
   */
  closed(server: number, context: BalancerContext): void {
    this.know.time = context.localTime();
    this.checks?.refused(server, this.know);
    const isRefused = this.dead.has(server);
    this.dead.add(server);
    for (const [ticket, attempt] of this.attemptsAt(server)) {
      this.close(ticket, attempt);
      if (isRefused) this.reconnect(attempt, context);
      else this.retry(attempt.part, context);
    }
  }

  /**
   * Handles a server's start or restart. Any attempts that were queued or running at that server are lost.
   */
  hello(server: number, context: BalancerContext): void {
    this.know.time = context.localTime();
    this.dead.delete(server);
    this.consecutiveTimeouts[server] = 0;
    this.know.report(server, 0);
    const lost = this.attemptsAt(server);
    for (const [ticket, attempt] of lost) {
      this.close(ticket, attempt);
      this.retry(attempt.part, context);
    }
    if (lost.length === 0 || !this.know.isMember(server)) return;
    this.know.leave(server);
    this.know.join(server);
  }

  // ---- Timers

  giveUp(context: BalancerContext): void {
    const { attempts, patience } = this;
    this.know.time = context.localTime();
    while (patience.length > 0) {
      const { ticket, at } = patience.first;
      const attempt = attempts.get(ticket);
      if (attempt !== undefined && at > this.know.time) break;
      patience.shift();
      if (attempt === undefined) continue;
      this.close(ticket, attempt);
      this.counts.gaveUp++;
      this.know.policy.gaveUp?.(attempt.server, this.know.time - attempt.at);
      if (this.settings.abort) this.cancel(ticket, attempt, context);
      this.recordTimeout(attempt.server, context);
      this.retry(attempt.part, context);
    }
    if (patience.length > 0) context.setTimer("patience", patience.first.at - this.know.time);
  }

  hedge(context: BalancerContext): void {
    const { attempts, hedges } = this;
    this.know.time = context.localTime();
    while (hedges.length > 0) {
      const { ticket, at } = hedges.first;
      const attempt = attempts.get(ticket);
      if (attempt !== undefined && at > this.know.time) break;
      hedges.shift();
      if (attempt === undefined || attempt.part.answered || attempt.part.request.over) continue;
      this.counts.hedges++;
      this.launch(attempt.part, context);
    }
    if (hedges.length > 0) context.setTimer("hedge", hedges.first.at - this.know.time);
  }

  /** Sends the retries whose backoff has ended, unless the request has finished in the meantime. */
  resume(context: BalancerContext): void {
    const { pauses } = this;
    this.know.time = context.localTime();
    while (pauses.length > 0 && pauses.first <= this.know.time) {
      const part = pauses.shift();
      part.open--;
      if (!part.answered && !part.request.over) this.launch(part, context);
    }
    if (pauses.length > 0) context.setTimer("resume", pauses.first - this.know.time);
  }

  readmit(context: BalancerContext): void {
    this.know.time = context.localTime();
    while (this.ejected.length > 0 && this.ejected.first.at <= this.know.time) {
      const { server } = this.ejected.shift();
      this.consecutiveTimeouts[server] = 0;
      this.admit(server);
    }
    if (this.ejected.length > 0) context.setTimer("readmit", this.ejected.first.at - this.know.time);
  }

  check(context: BalancerContext): void {
    this.know.time = context.localTime();
    this.checks?.look(this.know, context);
  }

  /** Handles a successful health check. */
  healthy(server: number, context: BalancerContext): void {
    this.know.time = context.localTime();
    if (this.checks?.answered(server)) this.admit(server);
  }

  control(context: BalancerContext): void {
    this.know.time = context.localTime();
    this.know.policy.control?.();
    context.setTimer("control", this.settings.controlInterval);
  }

  // ---- Private methods

  private attemptsAt(server: number): [ticket: number, attempt: Attempt][] {
    return [...this.attempts].filter(([, attempt]) => attempt.server === server);
  }

  private launch(part: Part, context: BalancerContext): void {
    const { hedgeDelay } = this.settings;
    const ticket = this.nextTicket++;
    const first = part.attempts === 0;
    const server = this.begin(ticket, part, context);
    const work = this.service.sample(first ? this.firstAttemptStream : this.copies);
    context.send(this.node(server), {
      kind: "job",
      asker: context.self,
      ticket,
      work,
      ...sizesOf(part.request.operation),
      twin: -1,
      twinTicket: -1,
    });
    if (first && hedgeDelay > 0) {
      this.hedges.push({ ticket, at: this.know.time + hedgeDelay });
      if (this.hedges.length === 1) context.setTimer("hedge", hedgeDelay);
    }
  }

  /**
   * Sends tied requests: two copies that can cancel each other (Dean and Barroso, CACM 56(2), 2013, p. 79).
   */
  private launchTied(part: Part, context: BalancerContext): void {
    const tickets = [this.nextTicket++, this.nextTicket++];
    const servers = tickets.map((ticket) => this.begin(ticket, part, context));
    const works = [this.service.sample(this.firstAttemptStream), this.service.sample(this.copies)];
    for (const i of [0, 1]) {
      const twin = servers[0] === servers[1] ? -1 : this.node(servers[1 - i]);
      context.send(this.node(servers[i]), {
        kind: "job",
        asker: context.self,
        ticket: tickets[i],
        work: works[i],
        ...sizesOf(part.request.operation),
        twin,
        twinTicket: tickets[1 - i],
      });
    }
  }

  /** Picks a server for an attempt, records the attempt, and starts its timeout. */
  private begin(ticket: number, part: Part, context: BalancerContext): number {
    const { tryTimeout } = this.settings;
    const server = part.again ?? this.choose(part.request);
    part.again = null;
    part.request.triedServers?.push(server);
    part.attempts++;
    part.open++;
    this.counts.attempts++;
    part.tickets?.push(ticket);
    this.attempts.set(ticket, { part, server, at: this.know.time });
    this.know.sent(server);
    if (tryTimeout > 0) {
      this.patience.push({ ticket, at: this.know.time + tryTimeout });
      if (this.patience.length === 1) context.setTimer("patience", tryTimeout);
    }
    return server;
  }

  /** Picks a server with the policy, avoiding servers that this request has already tried if possible. */
  private choose({ operation, triedServers }: Request): number {
    const { know } = this;
    const { members } = know;
    let server = know.policy.choose(operation);
    for (let attempt = 0; !know.accepts(server, attempt); attempt++) server = know.policy.choose(operation);
    if (triedServers === null || !triedServers.includes(server)) return server;
    for (let attempt = 0; attempt < 4; attempt++) {
      server = know.policy.choose(operation);
      if (!triedServers.includes(server)) return server;
    }
    const from = know.random.integer(members.length);
    for (let i = 0; i < members.length; i++) {
      const other = members[(from + i) % members.length];
      if (!triedServers.includes(other)) return other;
    }
    return server;
  }

  private close(ticket: number, attempt: Attempt): void {
    this.attempts.delete(ticket);
    attempt.part.open--;
    this.know.over(attempt.server);
  }

  private retry(part: Part, context: BalancerContext): void {
    const { request } = part;
    if (part.answered || request.over) return;
    if (part.retries < this.settings.retries && this.know.members.length > 0) {
      if (this.tokens >= 1) {
        this.tokens--;
        part.retries++;
        this.counts.retries++;
        this.launchAgain(part, context);
        return;
      }
      this.counts.withoutBudget++;
    }
    if (part.open > 0) return;
    request.over = true;
    this.open--;
    this.counts.failed++;
    context.refuse(request.operation, null);
  }

  /**
   * Retries a refused connection. If the `redispatch` setting is on, tries another server immediately.
   * Otherwise, tries the same server after one second.
   */
  private reconnect({ part, server }: Attempt, context: BalancerContext): void {
    const { reconnects, redispatch } = this.settings;
    if (part.answered || part.request.over) return;
    if (part.refusals++ >= reconnects) this.retry(part, context);
    else if (redispatch) this.launch(part, context);
    else {
      part.again = server;
      this.pause(part, RECONNECT_DELAY, context);
    }
  }

  /**
   * Sends a retry, after exponential backoff if configured. Jitter keeps retries from arriving in lockstep.
   */
  private launchAgain(part: Part, context: BalancerContext): void {
    const { backoff, backoffJitter } = this.settings;
    if (backoff === 0) {
      this.launch(part, context);
      return;
    }
    const longest = backoff * 2 ** (part.retries - 1);
    this.pause(part, backoffJitter ? longest * this.jitters.uniform() : longest, context);
  }

  private pause(part: Part, seconds: number, context: BalancerContext): void {
    const at = this.know.time + seconds;
    part.open++;
    this.pauses.push(at, part);
    if (at <= this.pauses.first) context.setTimer("resume", this.pauses.first - this.know.time);
  }

  private cancelOthers(part: Part, context: BalancerContext): void {
    for (const ticket of part.tickets ?? []) {
      const attempt = this.attempts.get(ticket);
      if (attempt !== undefined) this.cancel(ticket, attempt, context);
    }
  }

  private cancel(ticket: number, { server }: Attempt, context: BalancerContext): void {
    context.send(this.node(server), { kind: "cancel", asker: context.self, ticket });
  }

  private recordTimeout(server: number, context: BalancerContext): void {
    const { ejectAfter, ejectFor } = this.settings;
    if (ejectAfter === 0 || ++this.consecutiveTimeouts[server] < ejectAfter || !this.know.isMember(server))
      return;
    // Never eject the last server. If all servers seem to fail, the dispatcher itself may be at fault
    // (compare Envoy's panic threshold).
    if (this.know.members.length === 1) return;
    this.know.leave(server);
    this.counts.ejected++;
    this.ejected.push({ server, at: this.know.time + ejectFor });
    if (this.ejected.length === 1) context.setTimer("readmit", ejectFor);
  }

  /**
   * Puts a server back into the rotation, unless the server has been removed by the autoscaler or is failing
   * health checks.
   */
  private admit(server: number): void {
    if (this.scaler?.uses(server) !== false && !this.checks?.down.has(server)) this.know.join(server);
  }

  private node(server: number): NodeId {
    return this.settings.dispatchers + server;
  }
}
