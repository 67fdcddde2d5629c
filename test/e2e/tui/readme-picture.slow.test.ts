/** The README's first picture, and the script that records it. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execaNode } from 'execa'
import { expect, test } from 'vitest'
import { needs } from '../../needs.ts'
import { freshFolder } from '../built-cli-runner.ts'

/** Returns the text of the rows that a viewer shows without the animation. */
function stillText(svg: string): string {
  const ids = [...svg.matchAll(/<use xlink:href="#(\w+)" y="\d+" style/g)].map(([, id]) => id)
  const rows = ids.map((id) => new RegExp(`^<g id="${id}">.*`, 'm').exec(svg)?.[0] ?? '')
  return rows.map((row) => row.replace(/(?:<[^>]*>)+/g, ' ')).join('\n')
}

function expectPicture(path: string): void {
  const svg = readFileSync(path, 'utf8')
  expect(Buffer.byteLength(svg)).toBeLessThan(150_000)
  expect(svg).toContain('@keyframes')
  expect(svg).toContain('prefers-reduced-motion')
  // An image on GitHub may neither run a script nor load anything.
  expect(svg).not.toMatch(/<script|@import|url\(|href="(?!#)/)
  for (const shown of [/partition n1 n2 \| n3/, /get seat via=n3 .*free/, /Stale read/, /c0 get seat .*free/])
    expect(stillText(svg)).toMatch(shown)
}

test('the picture is a small animation, whose still shows the partition, the stale read and its proof', () => {
  expectPicture('docs/pictures/stale-read.svg')
})

test('the script records such a picture', { timeout: 180_000, tags: 'deep' }, async () => {
  needs('node-pty')
  const out = join(freshFolder(), 'picture.svg')
  await execaNode('test/readme-picture.mjs', [out])
  expectPicture(out)
})
