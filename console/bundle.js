// Writes the compressed files that Netcd.WebConsole embeds. A file that has not changed keeps its time, so that the
// programs are not compiled again.
import { build } from "esbuild";
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { gzipSync } from "node:zlib";

const folder = "../artifacts/console";
const { outputFiles } = await build({
  entryPoints: { console: "src/main.tsx", index: "src/index.html", icon: "src/icon.svg" },
  loader: { ".html": "copy", ".svg": "copy" },
  outdir: folder,
  bundle: true,
  splitting: true,
  minify: true,
  write: false,
  format: "esm",
  target: ["chrome123", "firefox120", "safari17.5"],
});
mkdirSync(folder, { recursive: true });
// The names of chunks contain a hash, so those of earlier builds would pile up in the programs.
const names = outputFiles.map((file) => `${basename(file.path)}.gz`);
for (const name of readdirSync(folder)) if (!names.includes(name)) rmSync(`${folder}/${name}`);
for (const file of outputFiles) {
  const path = `${folder}/${basename(file.path)}.gz`;
  const packed = gzipSync(file.contents, { level: 9 });
  if (existsSync(path) && readFileSync(path).equals(packed)) continue;
  writeFileSync(`${path}.new`, packed);
  renameSync(`${path}.new`, path);
}
