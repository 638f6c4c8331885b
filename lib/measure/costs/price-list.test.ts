/** Tests reading a user's own price list. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { formatsOf, sampleFiles } from "../../input/sample-files.fixture.ts";
import { rentedMachine } from "./prices.ts";

const write = sampleFiles();
const price = (content: string | Uint8Array, selectors = "#large"): number =>
  rentedMachine(`${write(content)}${selectors}`).perHour;

test("a price list is read in each table format and with the usual column names", () => {
  for (const [name, content] of Object.entries(formatsOf("machine,usd_h\nsmall,0.05\nlarge,0.20\n")))
    assert.equal(price(content), 0.2, name);
  assert.equal(price("Machine,Price\nsmall,n/a\nlarge,0.20\n"), 0.2);
  assert.equal(price("Instance type,On-Demand hourly rate\nlarge,$0.20\n"), 0.2);
  assert.equal(price("name,USD per month\nlarge,146\n"), 0.2);
  assert.equal(price("name,cost\nlarge,$146.00 monthly\n"), 0.2);
  assert.equal(price('[{"machine":"large","usd_h":0.2}]'), 0.2);
});

test("two prices for one machine need a choice", () => {
  const twice = "machine,os,usd_h\nlarge,Windows,0.38\nlarge,Linux,0.20\n";
  assert.throws(
    () => price(twice),
    /"large" must have one price, got line 2 \(large, Windows, 0.38\) and line 3 \(large, Linux, 0.20\); choose one, as in FILE#large#Windows$/,
  );
  assert.equal(price(twice, "#large#Linux"), 0.2);
  const columns = "machine,Spot price,On demand\nlarge,0.07,0.20\n";
  assert.throws(() => price(columns), /one column must be chosen for the price .* "Spot price", "On demand"/);
  assert.equal(price(columns, "#large#On demand"), 0.2);
});

test("a missing column, a missing price, or another currency is rejected", () => {
  assert.throws(
    () => price("machine,rate\nlarge,1\n"),
    /:1: table must have a column of prices, such as usd_h, got "machine", "rate"/,
  );
  assert.throws(() => price("machine,usd_h\nsmall,1\nlarge,\n"), /:3: column "usd_h" must be a price >= 0/);
  assert.throws(() => price("machine,price (EUR)\nlarge,0.2\n"), /must be in US dollars, got EUR/);
});
