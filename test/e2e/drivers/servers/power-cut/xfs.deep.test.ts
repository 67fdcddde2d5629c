/** Compares the power cut with a forced shutdown of XFS, in an image file. Mounting that needs root. */
import { closeSync, fdatasyncSync, mkdirSync, openSync, readdirSync, readFileSync, truncateSync, writeFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { probeFileSystem } from '../../../../../src/drivers/servers/power-cut/file-system-probe.ts'
import { dropUnsyncedData } from '../../../../../src/drivers/servers/power-cut/unsynced-data.ts'
import { describeWith } from '../../../../needs.ts'
import { run } from '../../../../start.ts'
import { freshFolder } from '../../../built-cli-runner.ts'
import { untilNotFlushed } from './ext4.ts'

const RECORD = Buffer.alloc(1024, 'x')
/** The least size that mkfs.xfs accepts. The file is sparse. */
const IMAGE_BYTES = 300 * 1024 * 1024
const env = { PATH: `${process.env.PATH}:/usr/sbin:/sbin` }
const succeeds = (program, ...args) => run(program, args, { env }).exitCode === 0

/** Writes a small log, a large one, and one that was synced after each record. Each ends in an append that is not synced. */
function writeLogs(dir) {
  mkdirSync(dir)
  for (const [name, records, syncsEach] of [
    ['small', 8],
    ['large', 3000],
    ['careful', 300, true],
  ]) {
    const fd = openSync(join(dir, name), 'a')
    for (let count = 1; count <= records; count++) {
      writeSync(fd, RECORD)
      if (syncsEach || count === records) fdatasyncSync(fd)
    }
    writeSync(fd, Buffer.alloc(30_000, 'y'))
    closeSync(fd)
  }
}

const contentsOf = (dir) =>
  readdirSync(dir).map((name) => {
    const bytes = readFileSync(join(dir, name))
    return { name, length: bytes.length, hasZeros: bytes.includes(0) }
  })

describeWith('xfs_io', 'on XFS', () => {
  test.runIf(process.getuid?.() === 0)('a power cut leaves of a log what a crash leaves', async ({ skip }) => {
    const [image, mounted] = [join(freshFolder(), 'image'), freshFolder()]
    writeFileSync(image, '')
    truncateSync(image, IMAGE_BYTES)
    expect(succeeds('mkfs.xfs', image)).toBe(true)
    const mount = () => succeeds('mount', '-o', 'loop', image, mounted)
    if (!mount()) skip('this computer cannot mount an image of XFS')
    onTestFinished(() => void succeeds('umount', mounted))
    const traits = await probeFileSystem(mounted)
    expect(traits).toEqual({ preallocatesAppends: true })

    let attempts = 0
    const found = await untilNotFlushed(async () => {
      const [cut, crashed] = ['cut', 'crashed'].map((name) => join(mounted, `${name}-${attempts++}`))
      writeLogs(cut)
      await dropUnsyncedData({ id: 'n1', dir: cut }, new Map(), traits)
      const afterCut = contentsOf(cut)
      writeLogs(crashed)
      expect([succeeds('xfs_io', '-x', '-c', 'shutdown -f', mounted), succeeds('umount', mounted), mount()]).not.toContain(false)
      const afterCrash = contentsOf(crashed)
      const isFlushed = [...afterCut, ...afterCrash].some(({ length, hasZeros }) => !hasZeros && length % RECORD.length !== 0)
      return isFlushed ? null : { afterCut, afterCrash }
    })
    expect(found.afterCut).toEqual(found.afterCrash)
  })
})
