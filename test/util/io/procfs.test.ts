import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { processState } from '../../../src/util/io/process-identity.ts'
import { processStat, residentBytes } from '../../../src/util/io/procfs.ts'

test('the fields of a process are counted from behind its name, which may hold anything', () => {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-proc-'))
  mkdirSync(join(folder, '77'))
  const numbers = Array.from({ length: 30 }, (_, i) => i + 4).join(' ')
  writeFileSync(join(folder, '77', 'stat'), `77 (a) b (c) T ${numbers}\n`)
  expect(processStat(77, folder)).toEqual({ state: 'T', start: '22', cpuTicks: 14 + 15 })
  rmSync(folder, { recursive: true })
})

test('without such a folder a process that takes signals is alive, and when it began nobody knows', () => {
  expect(processStat(process.pid, '/no/such/folder')).toBe(null)
  expect(processState(process.pid, '/no/such/folder')).toEqual({ alive: true, start: null })
})

test('without /proc Node cannot tell the memory of a process, and a server goes on with the most that it had', () => {
  const leastBytes = 0.5 * residentBytes()
  const rss = vi.spyOn(process.memoryUsage, 'rss').mockImplementation(() => {
    throw new Error('ENOENT: no such file or directory, uv_resident_set_memory')
  })
  onTestFinished(() => rss.mockRestore())
  expect(residentBytes()).toBeGreaterThan(leastBytes)
})
