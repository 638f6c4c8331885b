import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { jsonLines } from "../core/json-lines.ts";
import { sampleFiles } from "../input/sample-files.fixture.ts";
import {
  asLines,
  joined,
  type Notebook,
  notebookText,
  parseNotebook,
  readNotebook,
} from "./notebook-file.ts";

const folder = mkdtempSync(join(tmpdir(), "protolab-file-"));
after(() => rmSync(folder, { recursive: true }));

const KERNEL = '"kernelspec": {"name": "protolab", "display_name": "P", "language": "typescript"}';
/** Builds a notebook's JSON text, with the metadata on line 3 and the first cell on line 5. */
const book = (
  cells: string,
  metadata = `{${KERNEL}}`,
  version = '"nbformat": 4, "nbformat_minor": 5',
): string => `{\n ${version},\n "metadata": ${metadata},\n "cells": [\n${cells}\n ]\n}\n`;
const code = (extra = "", id = "a"): string =>
  `{"cell_type": "code", "id": "${id}", "metadata": {}, "source": "1", "outputs": [], "execution_count": null${extra}}`;

/** Each kind of malformed notebook, with its exact error message. */
const MALFORMED: readonly (readonly [name: string, text: string, message: string])[] = [
  ["empty file", " \n", "n.ipynb:1: must be a notebook (JSON), got an empty file"],
  [
    "truncated file",
    '{\n "cells": [\n  {"a":',
    "n.ipynb:3: must be JSON: expected a value, got the end of the file",
  ],
  ["missing comma", '{\n "a": 1\n "b": 2\n}', 'n.ipynb:3: must be JSON: expected a comma, got "\\"b\\": 2"'],
  ["trailing comma", '{\n "a": 1,\n}', 'n.ipynb:3: must be JSON: expected a quoted property name, got "}"'],
  [
    "open quote",
    '{\n "a": "b,\n "c": 1}',
    'n.ipynb:2: must be JSON: expected a string that ends on its line, got "\\"b,"',
  ],
  [
    "merge conflict markers",
    '{\n<<<<<<< HEAD\n "a": 1}',
    'n.ipynb:2: must be JSON: expected a value or a quoted property name, got "<<<<<<< HEAD"',
  ],
  ["two values", '{}\n{"a": 1}', 'n.ipynb:2: must be JSON: expected the end of the file, got "{\\"a\\": 1}"'],
  ["a list", "[1]", "n.ipynb:1: the notebook must be an object, got [1]"],
  ["no nbformat", '{\n "cells": []\n}', "n.ipynb:1: nbformat must be 4, got none"],
  [
    "nbformat 3",
    book("", undefined, '"nbformat": 3, "nbformat_minor": 0'),
    "n.ipynb:2: nbformat must be 4, got 3",
  ],
  [
    "nbformat 5",
    book("", undefined, '"nbformat": 5, "nbformat_minor": 0'),
    "n.ipynb:2: nbformat must be 4, got 5",
  ],
  [
    "no minor",
    book("", undefined, '"nbformat": 4'),
    "n.ipynb:1: nbformat_minor must be an integer >= 0, got undefined",
  ],
  [
    "no metadata",
    '{\n "nbformat": 4,\n "nbformat_minor": 5,\n "cells": []\n}',
    "n.ipynb:1: metadata must be an object, got none",
  ],
  [
    "no kernelspec",
    book("", "{}"),
    'n.ipynb:3: metadata.kernelspec must name the kernel ("protolab", language "typescript"), got none',
  ],
  [
    "nameless kernel",
    book("", '{"kernelspec": {"language": "typescript"}}'),
    "n.ipynb:3: metadata.kernelspec.name must be a name, got undefined",
  ],
  [
    "python",
    book("", '{\n  "kernelspec": {\n   "name": "python3",\n   "language": "python"\n  }\n }'),
    'n.ipynb:6: metadata.kernelspec.language must be "typescript", got "python"',
  ],
  [
    "python by language_info",
    book("", '{\n  "kernelspec": {"name": "python3"},\n  "language_info": {"name": "python"}\n }'),
    'n.ipynb:5: metadata.language_info.name must be "typescript", got "python"',
  ],
  [
    "unknown kernel without a language",
    book("", '{"kernelspec": {"name": "mystery"}}'),
    'n.ipynb:3: metadata.kernelspec.language must be "typescript", got none',
  ],
  [
    "cells is an object",
    `{\n "nbformat": 4,\n "nbformat_minor": 5,\n "metadata": {${KERNEL}},\n "cells": {}\n}`,
    "n.ipynb:5: cells must be a list, got {}",
  ],
  ["cell is a string", book('"x"'), 'n.ipynb:5: cell 1 must be an object, got "x"'],
  [
    "cell type",
    book(`${code()},\n{"cell_type": "heading"}`),
    'n.ipynb:6: cell 2: cell_type must be "code", "markdown", or "raw", got "heading"',
  ],
  [
    "source",
    book(code(', "source": 3').replace('"source": "1", ', "")),
    "n.ipynb:5: cell 1: source must be a string or a list of lines, got 3",
  ],
  [
    "no cell metadata",
    book('{"cell_type": "raw", "id": "a", "source": ""}'),
    "n.ipynb:5: cell 1: metadata must be an object, got none",
  ],
  [
    "tags",
    book('{"cell_type": "raw", "id": "a", "source": "", "metadata": {\n "tags": "x"}}'),
    'n.ipynb:6: cell 1: tags must be a list of strings, got "x"',
  ],
  [
    "id",
    book(code().replace('"a"', '"a b"')),
    'n.ipynb:5: cell 1: id must be 1 to 64 letters, digits, - or _, got "a b"',
  ],
  ["outputs", book(code().replace("[]", "{}")), "n.ipynb:5: cell 1: outputs must be a list, got {}"],
  [
    "count",
    book(code().replace("null", '"1"')),
    'n.ipynb:5: cell 1: execution_count must be an integer or null, got "1"',
  ],
  [
    "output type",
    book(code().replace("[]", '[\n{"output_type": "pyout"}]')),
    'n.ipynb:6: cell 1: output_type must be "stream", "display_data", "execute_result", or "error", got "pyout"',
  ],
  [
    "stream",
    book(code().replace("[]", '[{"output_type": "stream"}]')),
    "n.ipynb:5: cell 1: stream text must be a string or a list of lines, got undefined",
  ],
  [
    "data",
    book(code().replace("[]", '[{"output_type": "display_data"}]')),
    "n.ipynb:5: cell 1: output data must be an object, got none",
  ],
  [
    "traceback",
    book(code().replace("[]", '[{"output_type": "error"}]')),
    "n.ipynb:5: cell 1: traceback must be a list, got undefined",
  ],
];

for (const [name, text, message] of MALFORMED) {
  test(`rejects a malformed notebook: ${name}`, () => {
    assert.throws(() => parseNotebook(text, "n.ipynb"), { name: "DataError", message });
  });
}

test("accepts duplicate cell IDs and a language without a kernelspec, as editors write them", () => {
  const twice = book(`${code()},\n${code()},\n${code()}`, '{"language_info": {"name": "typescript"}}');
  const ids = parseNotebook(twice, "n.ipynb").cells.map(({ id }) => id);
  assert.deepEqual([ids[0], new Set(ids).size], ["a", 3]);
  assert.deepEqual(
    parseNotebook(twice, "n.ipynb").cells.map(({ id }) => id),
    ids,
  );
  assert.throws(() => parseNotebook(book("", '{"language_info": {"name": "python"}}'), "n.ipynb"), {
    message: 'n.ipynb:3: metadata.language_info.name must be "typescript", got "python"',
  });
});

test("reports a missing file or a folder", () => {
  const missing = join(folder, "none.ipynb");
  assert.throws(() => readNotebook(missing), {
    name: "DataError",
    message: `${missing}:1: must be a notebook file, got no such file`,
  });
  assert.throws(() => readNotebook(folder), {
    name: "DataError",
    message: `${folder}:1: must be a notebook file, got a folder`,
  });
});

test("accepts a byte order mark, older minor versions without IDs, and tslab's kernel", () => {
  const old = `${book(code().replace('"id": "a", ', ""), '{"kernelspec": {"name": "tslab"}}').replace('minor": 5', 'minor": 2')}`;
  assert.equal(readNotebook(sampleFiles()(`\ufeff${old}`, "n.ipynb")).cells.length, 1);
  const read = parseNotebook(old, "n.ipynb");
  assert.equal(read.nbformat_minor, 5);
  assert.match(read.cells[0]!.id, /^[0-9a-f]{8}$/);
  assert.equal(
    parseNotebook(old, "n.ipynb").cells[0]!.id,
    read.cells[0]!.id,
    "generated IDs are deterministic",
  );
});

test("writes sorted keys and text as lines, and round-trips", () => {
  const notebook: Notebook = {
    nbformat: 4,
    nbformat_minor: 5,
    metadata: { kernelspec: { name: "protolab", language: "typescript" }, own: 1 },
    cells: [
      {
        cell_type: "code",
        id: "a",
        metadata: {},
        source: "let a = 1;\nlet ü = '\u2028';",
        execution_count: 1,
        outputs: [
          { output_type: "stream", name: "stdout", text: "x\ny" },
          {
            output_type: "display_data",
            metadata: {},
            data: { "text/plain": "a\nb", "application/x+json": "a\nb" },
          },
        ],
      },
    ],
  };
  const text = notebookText(notebook);
  assert.ok(text.startsWith('{\n "cells": [\n  {\n   "cell_type": "code",\n   "execution_count": 1,\n'));
  const back = parseNotebook(text, "n.ipynb");
  const cell = back.cells[0]!;
  assert.ok(cell.cell_type === "code");
  assert.deepEqual(cell.source, ["let a = 1;\n", "let ü = '\u2028';"]);
  assert.equal(joined(cell.source), "let a = 1;\nlet ü = '\u2028';");
  assert.deepEqual(cell.outputs[1], {
    output_type: "display_data",
    metadata: {},
    data: { "text/plain": ["a\n", "b"], "application/x+json": "a\nb" },
  });
  assert.equal(back.metadata["own"], 1);
  assert.equal(notebookText(back), text, "writing again changes nothing");
  assert.deepEqual(asLines("a\n\nb"), ["a\n", "\n", "b"]);
  assert.deepEqual(asLines(""), []);
});

test("unchanged numbers keep their original formatting", () => {
  const text = `{
 "cells": [
  {
   "cell_type": "code",
   "execution_count": null,
   "id": "a",
   "metadata": {
    "height": 1.0,
    "said": "1.0"
   },
   "outputs": [
    {
     "data": {
      "application/json": [
       7e-05,
       -0.0,
       12345678901234567890,
       2,
       {
        "__proto__": 1E3
       }
      ]
     },
     "metadata": {},
     "output_type": "display_data"
    }
   ],
   "source": []
  }
 ],
 "metadata": {
  "kernelspec": {
   "display_name": "Protolab",
   "language": "typescript",
   "name": "protolab"
  },
  "scale": 1.50
 },
 "nbformat": 4,
 "nbformat_minor": 5
}
`;
  const notebook = parseNotebook(text, "n.ipynb");
  assert.equal(notebook.metadata["scale"], 1.5);
  assert.equal(notebookText(notebook), text);
  (notebook.cells[0].metadata as Record<string, unknown>)["height"] = 2;
  const copy = { ...notebook, metadata: { ...notebook.metadata } };
  assert.equal(notebookText(copy), text.replace('"height": 1.0', '"height": 2'));
});

test("a picture is stored as one string, and text as lines, in whichever form they came", () => {
  const stored = (data: object): unknown => {
    const output = JSON.stringify({ output_type: "display_data", metadata: {}, data });
    const cell = `{"cell_type": "code", "metadata": {}, "source": "", "outputs": [${output}]}`;
    return JSON.parse(notebookText(parseNotebook(book(cell), "n"))).cells[0].outputs[0].data;
  };
  const expected = {
    "application/json": ["a", "b"],
    "application/pdf": "JV\nBE",
    "image/png": "iV\nBO",
    "image/svg+xml": ["<svg>\n", "</svg>"],
    "text/plain": ["a\n", "b"],
  };
  assert.deepEqual(stored({ ...expected, "image/png": ["iV\n", "BO"], "text/plain": "a\nb" }), expected);
});

test("finds the line of every value in JSON text", () => {
  const { lineOf, mistake } = jsonLines('{\n "a": [1,\n\n  {"b": "x"}],\n "c": null}');
  assert.equal(mistake, undefined);
  assert.deepEqual(
    [[], ["a"], ["a", 0], ["a", 1], ["a", 1, "b"], ["c"], ["a", 1, "missing"], ["none"]].map(lineOf),
    [1, 2, 2, 4, 4, 5, 4, 1],
  );
});
