import {
  closeSync,
  constants,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { writeFileAtomically } from '../../../src/util/io/atomic-write.ts'
import { run } from '../../start.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'splitbrain-put-'))
})
afterEach(() => rmSync(folder, { recursive: true, force: true }))

test('writing a page replaces the old one and leaves no temporary file', () => {
  const file = join(folder, 'a.html')
  writeFileAtomically(file, 'old')
  writeFileAtomically(file, 'new')
  expect([readFileSync(file, 'utf8'), readdirSync(folder)]).toEqual(['new', ['a.html']])
})

test('writing to a symlink keeps the link and writes its target, existing or not', () => {
  const there = join(folder, 'there')
  mkdirSync(there)
  writeFileSync(join(there, 'old.html'), 'old')
  for (const name of ['old.html', 'none.html']) {
    const link = join(folder, name)
    symlinkSync(join('there', name), link)
    writeFileAtomically(link, 'new')
    expect([lstatSync(link).isSymbolicLink(), readFileSync(join(there, name), 'utf8')]).toEqual([true, 'new'])
  }
})

test('writing to a FIFO delivers the page and does not replace the FIFO', () => {
  const pipe = join(folder, 'pipe')
  run('mkfifo', [pipe])
  // Open the FIFO for both reading and writing, so that neither this open nor the writer's blocks.
  const reader = openSync(pipe, constants.O_RDWR)
  writeFileAtomically(pipe, 'new')
  const read = Buffer.alloc(3)
  if (lstatSync(pipe).isFIFO()) readSync(reader, read)
  closeSync(reader)
  expect(read.toString()).toBe('new')
})
