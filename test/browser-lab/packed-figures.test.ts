import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { FIGURE_BYTES } from '../../src/browser-lab/pack/figure-file.ts'
import { type PackedFigures, packFigures } from '../../src/browser-lab/pack/packed-figures.ts'

const SVG = '<svg xmlns="http://www.w3.org/2000/svg"/>'
const LARGEST = [1, 2, 3, 4, 5, 6].map((n) => `${n}.gif`)
const FILES = {
  'a.svg': SVG,
  'img/my figure (2).svg': SVG,
  '100%.svg': SVG,
  'u\u0308.svg': SVG,
  'prolog.svg': `\ufeff<?xml version="1.0"?>\n<!-- <b> -->\n<!DOCTYPE svg [\n<!ENTITY a "b">\n]>\n${SVG}`,
  'png.jpg': Buffer.from('89504e470d0a1a0a', 'hex'),
  'jpeg.png': Buffer.from('ffd8ffe0', 'hex'),
  'a.webp': 'RIFF\n\0\0\0WEBP',
  'page.svg': `<!DOCTYPE html><html>${SVG}</html>`,
  'bare.svg': '<svg width="1"/>',
  'empty.png': '',
  'large.svg': SVG.padEnd(FIGURE_BYTES.each + 1),
  '../lab-private.svg': SVG,
  ...Object.fromEntries(LARGEST.map((name) => [name, 'GIF89a'.padEnd(FIGURE_BYTES.each)])),
}

const root = mkdtempSync(join(tmpdir(), 'splitbrain-figures-'))
const file = join(root, 'lab/lab.md')
mkdirSync(join(root, 'lab/img'), { recursive: true })
for (const [name, content] of Object.entries(FILES)) writeFileSync(join(root, 'lab', name), content)
symlinkSync(root, join(root, 'lab/link'))
afterAll(() => rmSync(root, { recursive: true }))

const pack = (text: string, folders: readonly string[] = []): PackedFigures => packFigures([{ lesson: 'lab', file, text }], folders)

it.each([
  ['![a](./a.svg?raw=true "A title")', 'svg+xml'],
  ['![a](img/my figure (2).svg)', 'svg+xml'],
  ['![a](<img/my figure (2).svg>)', 'svg+xml'],
  ['![a](img\\my%20figure%20(2).svg)', 'svg+xml'],
  ['![a](100%.svg)', 'svg+xml'],
  ['![a](\u00fc.svg)', 'svg+xml'],
  ['![a][Ref]\n# Later\n[ref]: a.svg', 'svg+xml'],
  ['- > *![a](prolog.svg)*', 'svg+xml'],
  ['```predict\nWhy? ![a](png.jpg)\n```', 'png'],
  ['| a |\n|---|\n| ![a](jpeg.png) |', 'jpeg'],
  ['![a](a.webp) ![b](./a.webp)', 'webp'],
])('packs %j as one %s', (text, type) => {
  const { figures, warnings } = pack(text)
  expect(warnings).toEqual([])
  expect([...figures.values()].map(({ dataUrl }) => dataUrl.split(';')[0])).toEqual([`data:image/${type}`])
})

it.each([
  ['https://example.org/a.svg', 'url'],
  ['//example.org/a.svg', 'url'],
  ['none.svg', 'missing'],
  ['a%00.svg', 'missing'],
  ['img', 'notImage'],
  ['page.svg', 'notImage'],
  ['empty.png', 'notImage'],
  ['bare.svg', 'noNamespace'],
  ['large.svg', 'tooLarge'],
  ['../lab-private.svg', 'outside'],
  ['%2e%2e%5clab-private.svg', 'outside'],
  ['link/lab-private.svg', 'outside'],
  [join(root, 'lab-private.svg'), 'outside'],
])('leaves out %s as %s', (source, problem) => {
  expect(pack(`---\nmode: raft\n---\n\nSee\n![a](${source})`)).toEqual({
    figures: new Map(),
    warnings: [{ file, line: 6, source, problem }],
  })
})

it('takes a figure from a folder that the user named', () => {
  expect(pack('![a](../lab-private.svg)', [root]).figures.size).toBe(1)
})

it('packs no figure from a comment or from code', () => {
  expect(pack('<!-- ![a](a.svg) -->\n\n`![a](a.svg)` <!-- ![a](a.svg) -->\n```\n![a](a.svg)\n```').figures.size).toBe(0)
})

it('limits the total size, in which each file counts once', () => {
  const { warnings } = pack(['1.gif', ...LARGEST].map((name) => `![a](${name})`).join('\n'))
  expect(warnings).toMatchObject([{ source: '6.gif', problem: 'pageFull' }])
})
