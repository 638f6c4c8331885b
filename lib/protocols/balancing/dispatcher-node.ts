/**
 * The dispatcher role, which routes requests and handles timeouts, retries, hedging, and outlier ejection.
 */
import type { Distribution } from "../../core/distributions.ts";
import { type RandomStream, type RandomStreams, randomStreams } from "../../core/random/random.ts";
import { serviceOf } from "../../core/spec/service-distribution.ts";
import type { NodeId, Operation } from "../../simulation/protocol.ts";
import type { BalancerSettings } from "./balancer-settings.ts";
import { Deadlines } from "./deadlines.ts";
import { type Attempt, COUNTS, isOpen, jobOf, newPart, type Part } from "./dispatcher-attempts.ts";
import { Ejections } from "./ejections.ts";
import { HealthChecks } from "./health-checks.ts";
import { ServerView } from "./knowledge.ts";
import { scalerOf } from "./kubernetes-autoscaler.ts";
import { PassiveChecks } from "./passive-checks.ts";
import { DelayQueue } from "./pauses.ts";
import { RequestQueue } from "./request-queue.ts";
import type { Scaler } from "./scaling-counts.ts";
import type { BalancerContext } from "./server-node.ts";

/** The kind of a failed attempt, named as in the `nextServer` setting. */
type Cause = "errors" | "timeouts";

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
  readonly waiting: RequestQueue;
  private readonly checks: HealthChecks | null;
  private readonly passive: PassiveChecks | null;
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
  private readonly patience: Deadlines<number>;
  private readonly hedges: Deadlines<number>;
  private readonly connects: Deadlines<number>;
  private readonly pauses = new DelayQueue<Part>();
  private readonly ejections: Ejections;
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
    const { fanOut, hedgeDelay, tied, retries, redispatch, nextServer } = settings;
    this.mayUseSeveralServers =
      fanOut > 1 || hedgeDelay > 0 || tied || retries > 0 || redispatch || nextServer !== "never";
    const isPending = (ticket: number): boolean => this.attempts.has(ticket);
    this.patience = new Deadlines("patience", settings.tryTimeout, isPending);
    this.hedges = new Deadlines("hedge", hedgeDelay, isPending);
    this.connects = new Deadlines("connect", settings.connectTimeout, isPending);
    this.waiting = new RequestQueue(settings.queueTimeout);
    this.scaler = settings.scaleInterval > 0 ? scalerOf(settings) : null;
    this.know = new ServerView(settings, streams.stream("policy"), this.scaler?.target ?? settings.servers);
    this.ejections = new Ejections(this.know);
    this.checks = settings.checkInterval > 0 ? new HealthChecks(settings) : null;
    this.checks?.look(this.know, context);
    this.passive =
      settings.maxFails > 0 && settings.servers > 1 ? new PassiveChecks(settings, this.know) : null;
    if (this.scaler !== null) context.setTimer("scale", settings.scaleInterval);
    if (settings.policy === "controller") context.setTimer("control", settings.controlInterval);
  }

  request(operation: Operation, context: BalancerContext): void {
    const { fanOut, inFlightLimit, retryBudget, tied } = this.settings;
    this.know.time = context.localTime();
    this.counts.requests++;
    this.tokens = Math.min(Math.max(MAX_RETRY_TOKENS, retryBudget), this.tokens + retryBudget);
    if (!this.hasServers() || (inFlightLimit > 0 && this.open >= inFlightLimit)) {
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
    for (let i = 0; i < fanOut && !request.over; i++) {
      const part = newPart(request, this.settings.cancel);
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
    this.ejections.reset(attempt.server);
    this.passive?.succeeded(attempt.server);
    this.know.policy.answered?.(attempt.server, this.know.time - attempt.at, spent);
    const { part } = attempt;
    if (!isOpen(part)) {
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
      if (isRefused) this.reconnect(attempt, "errors", context);
      else this.failOver(attempt, "errors", context);
    }
  }

  /**
   * Handles a server's start or restart. Any attempts that were queued or running at that server are lost.
   */
  hello(server: number, context: BalancerContext): void {
    this.know.time = context.localTime();
    this.dead.delete(server);
    this.ejections.reset(server);
    this.know.report(server, 0);
    const lost = this.attemptsAt(server);
    for (const [ticket, attempt] of lost) {
      this.close(ticket, attempt);
      // The operating system keeps trying a connection that is not established yet.
      if (attempt.isConnected) this.failOver(attempt, "errors", context);
      else if (isOpen(attempt.part)) this.launch(Object.assign(attempt.part, { again: server }), context);
    }
    if (lost.length === 0 || !this.know.isMember(server)) return;
    this.know.leave(server);
    this.know.join(server);
  }

  /** Handles a server's notice that it has accepted an attempt's connection. */
  accepted(ticket: number, context: BalancerContext): void {
    const attempt = this.attempts.get(ticket);
    if (attempt === undefined) return;
    attempt.isConnected = true;
    // The timeout for the reply was skipped if it came due while the connection was still being made.
    if (context.localTime() >= attempt.at + this.settings.tryTimeout) this.patience.add(ticket, context);
  }

  /** Sends waiting attempts while a server has room. Runs after every event at the dispatcher. */
  drain(context: BalancerContext): void {
    while (this.waiting.length > 0 && !this.know.isFull()) {
      const part = this.waiting.shift();
      if (isOpen(part)) this.launch(part, context);
    }
  }

  // ---- Timers

  giveUp(context: BalancerContext): void {
    this.know.time = context.localTime();
    this.patience.expire(context, (ticket) => {
      const attempt = this.attempts.get(ticket) as Attempt;
      if (!attempt.isConnected) return;
      this.abandon(ticket, attempt, context);
      this.failOver(attempt, "timeouts", context);
    });
  }

  giveUpConnecting(context: BalancerContext): void {
    this.know.time = context.localTime();
    this.connects.expire(context, (ticket) => {
      const attempt = this.attempts.get(ticket) as Attempt;
      if (attempt.isConnected) return;
      this.abandon(ticket, attempt, context);
      this.reconnect(attempt, "timeouts", context);
    });
  }

  giveUpWaiting(context: BalancerContext): void {
    this.waiting.expire(context, (part) => this.fail(part, context));
  }

  hedge(context: BalancerContext): void {
    this.know.time = context.localTime();
    this.hedges.expire(context, (ticket) => {
      const { part } = this.attempts.get(ticket) as Attempt;
      if (!isOpen(part)) return;
      this.counts.hedges++;
      this.launch(part, context);
    });
  }

  /** Sends the retries whose backoff has ended, unless the request has finished in the meantime. */
  resume(context: BalancerContext): void {
    const { pauses } = this;
    this.know.time = context.localTime();
    while (pauses.length > 0 && pauses.first <= this.know.time) {
      const part = pauses.shift();
      part.open--;
      if (isOpen(part)) this.launch(part, context);
    }
    if (pauses.length > 0) context.setTimer("resume", pauses.first - this.know.time);
  }

  readmit(context: BalancerContext): void {
    this.know.time = context.localTime();
    this.ejections.expire(context, (server) => this.admit(server));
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

  private hasServers(): boolean {
    this.passive?.refresh((server) => this.admit(server));
    return this.know.members.length > 0;
  }

  private launch(part: Part, context: BalancerContext): void {
    if (part.again !== null && !this.know.hasRoom(part.again)) part.again = null;
    if (part.again === null && !this.hasServers()) this.fail(part, context);
    else if (part.again === null && this.know.isFull()) this.waiting.push(part, context);
    else {
      const ticket = this.nextTicket++;
      const first = part.attempts === 0;
      const server = this.begin(ticket, part, context);
      const work = this.service.sample(first ? this.firstAttemptStream : this.copies);
      context.send(this.node(server), jobOf(part, context.self, ticket, work));
      if (first) this.hedges.add(ticket, context);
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
      context.send(
        this.node(servers[i]),
        jobOf(part, context.self, tickets[i], works[i], twin, tickets[1 - i]),
      );
    }
  }

  /** Picks a server for an attempt, records the attempt, and starts its timeout. */
  private begin(ticket: number, part: Part, context: BalancerContext): number {
    const server = part.again ?? this.know.choose(part.request.operation, part.request.triedServers);
    part.again = null;
    part.request.triedServers?.push(server);
    part.attempts++;
    part.open++;
    this.counts.attempts++;
    part.tickets?.push(ticket);
    this.attempts.set(ticket, {
      part,
      server,
      at: this.know.time,
      isConnected: this.settings.connectTimeout === 0,
    });
    this.know.sent(server);
    this.passive?.sent(server);
    this.patience.add(ticket, context);
    this.connects.add(ticket, context);
    return server;
  }

  private abandon(ticket: number, attempt: Attempt, context: BalancerContext): void {
    this.close(ticket, attempt);
    this.counts.gaveUp++;
    this.know.policy.gaveUp?.(attempt.server, this.know.time - attempt.at);
    if (this.settings.abort) this.cancel(ticket, attempt, context);
    if (this.ejections.timedOut(attempt.server, context)) this.counts.ejected++;
  }

  private close(ticket: number, attempt: Attempt): void {
    this.attempts.delete(ticket);
    attempt.part.open--;
    this.know.over(attempt.server);
  }

  private retry(part: Part, context: BalancerContext): void {
    if (!isOpen(part)) return;
    if (part.retries < this.settings.retries && this.hasServers()) {
      if (this.tokens >= 1) {
        this.tokens--;
        part.retries++;
        this.counts.retries++;
        this.launchAgain(part, context);
        return;
      }
      this.counts.withoutBudget++;
    }
    this.fail(part, context);
  }

  /** Rejects a request, unless another attempt at this part may still succeed. */
  private fail(part: Part, context: BalancerContext): void {
    if (part.open > 0 || !isOpen(part)) return;
    part.request.over = true;
    this.open--;
    this.counts.failed++;
    context.refuse(part.request.operation, null);
  }

  /** Records a server's failure. Passes the request to the next server if `nextServer` allows, or retries it. */
  private failOver({ part, server }: Attempt, cause: Cause, context: BalancerContext): void {
    const { nextServer, nextServerTries } = this.settings;
    this.passive?.failed(server);
    const mayPass =
      (nextServer === "always" || nextServer === cause) &&
      (nextServerTries === 0 || part.attempts < nextServerTries);
    if (
      mayPass &&
      isOpen(part) &&
      this.hasServers() &&
      this.know.untried(part.request.triedServers ?? []) !== undefined
    )
      this.launch(part, context);
    else this.retry(part, context);
  }

  /**
   * Retries a failed connection. If the `redispatch` setting is on, tries another server immediately.
   * Otherwise, tries the same server, after a delay if it refused the connection.
   */
  private reconnect(attempt: Attempt, cause: Cause, context: BalancerContext): void {
    const { reconnects, redispatch, connectTimeout } = this.settings;
    const { part, server } = attempt;
    if (!isOpen(part)) return;
    if (part.refusals++ >= reconnects) this.failOver(attempt, cause, context);
    else {
      part.again = redispatch ? null : server;
      if (redispatch || cause === "timeouts") this.launch(part, context);
      else this.pause(part, Math.min(RECONNECT_DELAY, connectTimeout || RECONNECT_DELAY), context);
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

  /**
   * Puts a server back into the rotation, unless the server has been removed by the autoscaler or is failing
   * health checks.
   */
  private admit(server: number): void {
    const isDown = this.checks?.down.has(server) || this.passive?.skipped.has(server);
    if (this.scaler?.uses(server) !== false && !isDown) this.know.join(server);
  }

  private node(server: number): NodeId {
    return this.settings.dispatchers + server;
  }
}
