/** Records the README's first example as its first picture. Usage: `npm run picture`, or `node test/readme-picture.mjs OUT.svg`. */
import { readFileSync } from 'node:fs'
import { execaNode } from 'execa'

const [out = 'docs/pictures/stale-read.svg'] = process.argv.slice(2)
/** High enough for the partition, the commands and the proof at once. */
const SIZE = '88x33'
const READING_MS = 900

const [, example] = /^## Break it, then cure it$.*?^```\n(.*?)\n```$/ms.exec(readFileSync('README.md', 'utf8')) ?? []
if (example === undefined) throw new Error('README.md has no code block under "Break it, then cure it". Correct the heading here')

/** The transcript shows a command's duration in milliseconds or seconds once it has its answer. */
const answered = (line) => `${line.replaceAll('|', '\\|')}  .*\\d m?s`
const steps = example.split('\n').flatMap((line) => [`type:${line}`, 'wait:200', '\r', `until:${answered(line)}`, `wait:${READING_MS}`])
await execaNode('test/screenshot.mjs', [out, SIZE, 'record', 'wait:400', ...steps, 'until:Stale read'], { stdio: 'inherit' })
