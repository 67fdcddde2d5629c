import { tmpdir } from 'node:os'
import { expect, it, vi } from 'vitest'
import { syncFolder } from '../../../src/util/io/fsync-folder.ts'

let code: string | null = null

vi.mock(import('node:fs'), async (original) => {
  const fs = await original()
  const fsync = ((fd, done) => (code === null ? fs.fsync(fd, done) : done(Object.assign(new Error(code), { code })))) as typeof fs.fsync
  return { ...fs, fsync }
})

it('folder fsync ignores EINVAL (unsupported) but propagates EIO', async () => {
  await syncFolder(tmpdir())
  code = 'EINVAL'
  await syncFolder(tmpdir())
  code = 'EIO'
  await expect(syncFolder(tmpdir())).rejects.toThrow('EIO')
})
