import assert from "node:assert/strict";
import { test } from "node:test";
import { slow } from "../slow.fixture.ts";
import { configFiles } from "./config-files.ts";
import { readFileText } from "./file-text.ts";
import { sampleFiles } from "./sample-files.fixture.ts";
import { openText } from "./text-source.ts";

const write = sampleFiles();
const TEXT = "site,µs\n東京 👩‍👩‍👧 e\u0301 \ufffd,1\n";

const encodingsOf = (text: string): Uint8Array[] => [
  Buffer.from(text),
  Buffer.from(`\ufeff${text}`),
  Buffer.from(`\ufeff${text}`, "utf16le"),
  Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
];

test("the byte order mark alone decides the encoding", () => {
  for (const bytes of encodingsOf(TEXT)) assert.equal(readFileText(write(bytes)), TEXT);
  for (const bytes of [Buffer.from(TEXT, "utf16le"), Buffer.from(TEXT, "utf16le").swap16()])
    assert.throws(() => readFileText(write(bytes)), /:1: file must be UTF-8, got a NUL character/);
});

slow("a large file is streamed in each encoding", () => {
  const text = TEXT.repeat(50_000);
  for (const bytes of encodingsOf(text)) {
    const { isWhole, pieces } = openText(write(bytes));
    assert.ok(!isWhole && [...pieces()].join("") === text);
  }
});

test("an invalid byte in a configuration file changes nothing else", () => {
  const bytes = Buffer.concat([Buffer.from("# caf\xe9\n", "latin1"), Buffer.from("backend 東京\n")]);
  assert.equal(configFiles(write(bytes)).files[0].text, "# caf\ufffd\nbackend 東京\n");
  assert.throws(() => readFileText(write(bytes)), /:1: file must be UTF-8/);
});
