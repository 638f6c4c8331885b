import assert from "node:assert/strict";
import { test } from "node:test";
import { chooseUnit, fractionAt, makeAxis, plotlyAxis, valueText, withoutOverlaps } from "./axis.ts";
import { linearTicks, logTicks, tickText } from "./ticks.ts";

test("picks a readable unit and puts it in the title", () => {
  const time = { name: "commit latency", dimension: "time" } as const;
  assert.equal(makeAxis("t", time, [0.002, 0.9]).title, "commit latency [ms]");
  assert.equal(makeAxis("t", time, [0.002, 9]).title, "commit latency [s]");
  assert.equal(makeAxis("t", time, [2e-6, 9e-5]).title, "commit latency [µs]");
  assert.equal(makeAxis("t", { name: "nodes" }, [3, 9]).title, "nodes");
  assert.equal(makeAxis("t", { ...time, unit: "s" }, [0.002]).title, "commit latency [s]");
  assert.equal(chooseUnit([0.005, 2], "time", "log"), "ms");
  assert.equal(chooseUnit([10e6, 10e9], "bandwidth", "log"), "Mbit/s");
  assert.equal(chooseUnit([3e9], "bandwidth"), "Gbit/s");
  assert.equal(chooseUnit([10, 20_000], "rate", "log"), "1/s");
});

test("uses binary size units only if all large values are whole KiB", () => {
  assert.equal(chooseUnit([1024, 102_400], "size"), "KiB");
  assert.equal(chooseUnit([1000, 102_400], "size"), "kB");
  assert.equal(chooseUnit([100, 1_048_576], "size"), "MiB");
});

test("scales SI values to the display unit", () => {
  const axis = makeAxis("t", { name: "latency", dimension: "time" }, [0.01, 0.1]);
  assert.ok(axis.range[0] <= 10 && axis.range[1] >= 100);
  assert.equal(valueText(axis, 0.0123), "12.3 ms");
  assert.equal(valueText(axis, Number.POSITIVE_INFINITY), "∞");
});

test("log ticks are decades for wide ranges, 1-2-5 for medium ones, and linear for narrow ones", () => {
  assert.deepEqual(logTicks([8, 12_000]), [10, 100, 1000, 10_000]);
  assert.deepEqual(logTicks([8, 250]), [10, 20, 50, 100, 200]);
  assert.deepEqual(logTicks([93, 180]), [100, 120, 140, 160, 180]);
  assert.ok(logTicks([1e-9, 1e9]).length <= 10);
  for (let span = 0.01; span < 18; span += 0.07) {
    const count = logTicks([3, 3 * 10 ** span]).length;
    assert.ok(count >= 2 && count <= 10, `${span}: ${count}`);
  }
});

test("linear ticks are round and few", () => {
  assert.deepEqual(linearTicks([0, 1]), [0, 0.2, 0.4, 0.6, 0.8, 1]);
  assert.deepEqual(linearTicks([-22, 22]), [-20, -10, 0, 10, 20]);
  for (let high = 0.03; high < 1e6; high *= 1.37) {
    const count = linearTicks([0, high]).length;
    assert.ok(count >= 4 && count <= 9, `${high}: ${count}`);
  }
});

test("tick labels are short and use one style per axis", () => {
  assert.equal(tickText(0.001), "0.001");
  assert.equal(tickText(10_000), "10,000");
  assert.equal(tickText(1000, [10, 1000, 1e6]), "1k");
  assert.equal(tickText(2.5e6, [2.5e6]), "2.5M");
  assert.equal(tickText(-5), "−5");
  assert.equal(tickText(1e-7), "10⁻⁷");
  assert.equal(tickText(2e-5), "2×10⁻⁵");
  assert.equal(tickText(0), "0");
});

test("a few integers each get a tick, and the range covers all values", () => {
  assert.deepEqual(
    makeAxis("t", { name: "nodes" }, [3, 5, 7, 9]).ticks.map((tick) => tick.text),
    ["3", "5", "7", "9"],
  );
  for (const scale of ["linear", "log"] as const) {
    const axis = makeAxis("t", { name: "x", scale }, [2, 300]);
    assert.ok(fractionAt(axis, 2) > 0 && fractionAt(axis, 300) < 1);
  }
  assert.deepEqual(makeAxis("t", { name: "x" }, [5]).range, [4, 6]);
  assert.equal(makeAxis("t", { name: "x" }, [10, 300], { fromZero: true }).range[0], 0);
});

test("a short axis has at least four labels, and they all fit", () => {
  const pixels = 180;
  const line = 20;
  for (let top = 1; top < 10; top += 0.13) {
    const values = [top / 7, top / 3, top];
    for (const scale of ["linear", "log"] as const) {
      const axis = makeAxis("t", { name: "latency", dimension: "time", scale }, values, { fromZero: true });
      const { nticks = 0, ticktext } = plotlyAxis(axis, { pixels }) as {
        nticks?: number;
        ticktext?: string[];
      };
      const count = ticktext?.length ?? linearTicks(axis.range, nticks).length;
      assert.ok(count >= 4 && count <= pixels / line, `${count} numbers up to ${top}, ${scale}`);
    }
  }
});

test("a log axis has a logarithmic Plotly range and only major gridlines", () => {
  const axis = plotlyAxis(makeAxis("t", { name: "x", scale: "log", range: [1, 1000] }, []));
  assert.equal(axis.type, "log");
  assert.deepEqual(axis.range, [0, 3]);
  assert.deepEqual(axis.ticktext, ["1", "10", "100", "1,000"]);
  assert.equal(axis.minor, undefined);
});

test("an axis has one number format, and a rate reads as in prose", () => {
  const { ticks } = makeAxis("t", { name: "x", scale: "log", range: [1e-5, 0.01] }, []);
  assert.deepEqual(
    ticks.map(({ text }) => text),
    ["10⁻⁵", "10⁻⁴", "10⁻³", "10⁻²"],
  );
  const rates = makeAxis("t", { name: "writes per second", dimension: "rate" }, [100, 29_400]);
  assert.deepEqual(
    [rates.title, valueText(rates, 29_400), rates.range[0]],
    ["writes per second", "29,400/s", 0],
  );
});

test("rejects invalid axis options", () => {
  const log = { name: "latency", scale: "log" } as const;
  assert.throws(
    () => makeAxis("f: x", log, [1, 0]),
    /^DomainError: f: x: latency must be > 0 on a log axis, got 0$/,
  );
  assert.throws(() => makeAxis("f: x", { name: " " }, [1]), /f: x: name must be a non-empty string, got " "/);
  assert.throws(
    () => makeAxis("f: x", { name: "a", range: [2, 1] }, []),
    /range must be two finite numbers, low < high/,
  );
  const misspelt = { name: "a", scael: "log" } as unknown as { name: string };
  assert.throws(
    () => makeAxis("f: x", misspelt, [1]),
    /f: x: unknown axis option "scael" .*did you mean scale/,
  );
  const wrong = { name: "a", dimension: "time", unit: "MB" } as const;
  assert.throws(() => makeAxis("f: x", wrong, [1]), /f: x: unit must be a time, got "1 MB" which is a size/);
});

test("a narrow panel keeps the roundest labels and has no overlaps", () => {
  const axis = makeAxis("demo", { name: "rate", scale: "log" }, [700, 17_000]);
  assert.deepEqual(
    axis.ticks.map(({ text }) => text),
    ["1,000", "2,000", "5,000", "10,000"],
  );
  const textsAt = (pixels: number): string[] => withoutOverlaps(axis, pixels).ticks.map(({ text }) => text);
  assert.deepEqual(textsAt(500), ["1,000", "2,000", "5,000", "10,000"]);
  assert.deepEqual(textsAt(145), ["1,000", "", "", "10,000"]);
  assert.deepEqual(textsAt(220), ["1,000", "2,000", "", "10,000"]);
  assert.equal(withoutOverlaps(axis, 145).ticks.length, 4, "grid lines remain");
});

test("the labels of a narrow axis differ", () => {
  const labels = (low: number, high: number): string[] =>
    linearTicks([low, high], 4).map((at, _, all) => tickText(at, all));
  assert.deepEqual(labels(1_700_000_400, 1_700_000_439).slice(0, 2), ["1,700,000,400", "1,700,000,410"]);
  assert.deepEqual(labels(0.9999991, 0.9999997).slice(0, 2), ["0.9999992", "0.9999994"]);
  assert.deepEqual(labels(1.0001e-6, 1.0004e-6).slice(0, 2), ["1.0001×10⁻⁶", "1.0002×10⁻⁶"]);
  for (const size of [1e-9, 1e-3, 1, 1.7e9, -1.7e12, 1.7e18])
    for (const width of [1e-3, 1e-6, 1e-9, 1e-13]) {
      const texts = labels(size, size + Math.abs(size) * width);
      assert.ok(texts.length > 1 && new Set(texts).size === texts.length, texts.join());
    }
  assert.ok(linearTicks([1.7e18, 1.7e18 + 256]).length < 9);
});

test("an axis of results has evenly spaced ticks, even if its values are a few integers", () => {
  const values = [5, 10, 15, 20, 25, 30, 40, 50, 60];
  const { ticks } = makeAxis("t", { name: "y" }, values, { fromZero: true });
  assert.deepEqual(
    ticks.map(({ at }) => at),
    [0, 10, 20, 30, 40, 50, 60],
  );
});
