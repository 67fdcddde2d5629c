/** Reads the tags and modes that labs declare. Unlike the lab's parser, it loads no protocol and accepts a lab with mistakes. */
import { parse } from 'yaml'
import { normalizeFrontMatter } from '../../language/lab-file/front-matter-normalizer.ts'
import { readMarkdown } from '../../language/lab-file/lab-file-splitter.ts'
import { resolveLabPath } from '../../runner/bundled-labs.ts'
import { findMarkdownFiles, pathKindOf } from '../../runner/markdown-files.ts'
import { readTextFile } from '../../runner/text-file.ts'
import { attempt } from '../../util/attempt.ts'

/** Returns the distinct items under a key of the front matter. `paths` are those of `splitbrain run`. */
export function declaredIn(paths: readonly string[], key: 'tags' | 'mode'): string[] {
  const files = paths.map(resolveLabPath).flatMap((path) => (pathKindOf(path) === 'folder' ? findMarkdownFiles(path) : [path]))
  // Reading a named pipe would block the shell.
  const values = files.filter((file) => pathKindOf(file) === 'file').map((file) => attempt(() => frontMatterOf(file)[key]))
  const items = values.flatMap((value) => (typeof value === 'string' ? value.split(',') : Array.isArray(value) ? value : []))
  return [...new Set(items.flatMap((item) => (typeof item === 'string' && item.trim() !== '' ? [item.trim()] : [])))]
}

function frontMatterOf(file: string): Readonly<Record<string, unknown>> {
  const [first] = readMarkdown(readTextFile(file))
  return first?.kind === 'front' ? parse(normalizeFrontMatter(first.text), { schema: 'failsafe', logLevel: 'silent' }) : {}
}
