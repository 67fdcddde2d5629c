/** Tests that the lab leaves no process behind when its run folder becomes unwritable or is deleted, whether or not it reports that. */

import { mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Lab } from '../../../src/lab/lab.ts'
import { openSmall } from '../../lab/real-lab.ts'

function pidsOf({ run }: Lab): readonly number[] {
  const pids = [...run.cluster.pids().values()]
  expect(pids).toHaveLength(3)
  return pids
}

function alive(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}

test('a lab whose run folder was removed closes, also twice, and leaves no node running', async () => {
  const lab = await openSmall()
  const pids = pidsOf(lab)
  rmSync(lab.folder, { recursive: true })
  const closed = await Promise.allSettled([lab.close(), lab.close()])
  expect(pids.filter(alive)).toEqual([])
  expect(closed.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled'])
})

test('close reports an unwritable result after the nodes have exited', async () => {
  const lab = await openSmall()
  const pids = pidsOf(lab)
  mkdirSync(join(lab.folder, 'result.json'))
  await expect(lab.close()).rejects.toThrow('EISDIR')
  expect(pids.filter(alive)).toEqual([])
})

test('a reset with an unwritable result reports the error, stops the old cluster and closes the lab', async () => {
  const lab = await openSmall()
  const pids = pidsOf(lab)
  mkdirSync(join(lab.folder, 'result.json'))
  await expect(lab.reset(() => lab.run.options)).rejects.toThrow('EISDIR')
  await lab.close()
  expect(pids.filter(alive)).toEqual([])
  expect(await lab.do('status')).toMatchObject({ status: 'refused' })
})
