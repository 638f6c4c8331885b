"""Runs the random programs of simpy.campaign.test.ts in SimPy. Reads them as JSON, and prints their traces."""
import json
import sys

import simpy


class World:
    def __init__(self):
        self.env = env = simpy.Environment()
        self.pool = simpy.PriorityResource(env, 2)
        self.machines = simpy.PreemptiveResource(env, 2)
        self.memory = simpy.Container(env, 5, 5)
        self.tank = simpy.Container(env, 6, 3)
        self.shelf = simpy.FilterStore(env)
        self.ranked = simpy.PriorityStore(env, 3)
        self.shares = {}
        self.shared_at = 0
        self.change = env.event()

    def sleep(self, time, _):
        yield self.env.timeout(time)

    def use(self, time, size):
        with self.pool.request(size) as request:
            yield request
            yield self.env.timeout(time)

    def impatient(self, time, size):
        with self.pool.request(size) as request:
            if request not in (yield request | self.env.timeout(time / 3)):
                return -1
            yield self.env.timeout(time)

    def preempt(self, time, size):
        with self.machines.request(size) as request:
            try:
                yield request
                yield self.env.timeout(time)
            except simpy.Interrupt as interrupt:
                return interrupt.cause.usage_since

    def several(self, time, size):
        yield self.memory.get(size)
        yield self.env.timeout(time)
        yield self.memory.put(size)

    def settle_shares(self):
        for job in self.shares:
            self.shares[job] -= (self.env.now - self.shared_at) * min(1, 2 / len(self.shares))
        self.shared_at = self.env.now
        change, self.change = self.change, self.env.event()
        change.succeed()

    def share(self, time, _):
        """SimPy has no processor sharing, so every job plans its end again whenever one comes or goes."""
        job = object()
        self.settle_shares()
        self.shares[job] = time
        while True:
            end = self.env.timeout(self.shares[job] / min(1, 2 / len(self.shares)))
            if end in (yield end | self.change):
                break
        self.settle_shares()
        del self.shares[job]

    def fill(self, _, size):
        yield self.tank.put(size)

    def draw(self, _, size):
        yield self.tank.get(size)

    def shelve(self, time, size):
        yield self.shelf.put(size + time)

    def fetch(self, time, size):
        with self.shelf.get(lambda item: item > size) as get:
            return get.value if get in (yield get | self.env.timeout(3 * time)) else -1

    def rank(self, time, _):
        yield self.ranked.put(time)

    def best(self, _, __):
        return (yield self.ranked.get())

    def failing(self, time, size):
        with self.pool.request(size) as request:
            yield request
            yield self.env.timeout(time)
            raise ValueError()

    def rescue(self, time, size):
        try:
            yield self.env.process(self.failing(time, size))
        except ValueError:
            return 1

    def both(self, time, size):
        yield self.env.process(self.use(time, size)) & self.env.process(self.several(time / 2, size))

    def interrupted(self, time, size):
        try:
            yield from self.use(time, size)
        except simpy.Interrupt as interrupt:
            return interrupt.cause

    def interrupt(self, time, size):
        child = self.env.process(self.interrupted(time, size))
        yield self.env.timeout(time * size / 2.5)
        if child.is_alive:
            child.interrupt(size)
        return (yield child)

    def run(self, steps, trace):
        for gap, name, time, size in steps:
            yield self.env.timeout(gap)
            value = yield from getattr(self, name)(time, size)
            trace.append([name, self.env.now, value or 0])


def traces_of(program):
    world, traces = World(), [[] for _ in program]
    for steps, trace in zip(program, traces):
        world.env.process(world.run(steps, trace))
    world.env.run()
    return traces


json.dump([traces_of(program) for program in json.load(sys.stdin)], sys.stdout)
