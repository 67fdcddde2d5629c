import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { checkBypass } from '../../../src/network/tcp/bypass-check.ts'
import { readSocketOwners } from '../../../src/network/tcp/socket-owners.ts'
import { procPath } from '../../../src/util/io/procfs.ts'

vi.mock('../../../src/util/io/procfs.ts', { spy: true })

/** Makes the paths in /proc that match the pattern fail to open. */
function hide(pattern: RegExp): void {
  vi.mocked(procPath).mockImplementation((name) => (pattern.test(name) ? `/proc/self/missing/${name}` : `/proc/${name}`))
  onTestFinished(() => void vi.mocked(procPath).mockReset())
}

describe.runIf(process.platform === 'linux')('a /proc that cannot be read', () => {
  it('makes the bypass check say that it cannot look', async () => {
    hide(/^net\//)
    const result = await checkBypass({ prefix: '127.20.', memberAt: () => undefined }, new Map())
    expect(result).toEqual({ kind: 'cannot-look', reason: expect.stringContaining('ENOENT') })
  })

  it('lists a running member whose descriptors are hidden, with its user, and not a member that has exited', () => {
    hide(/\/fd$/)
    // Linux gives no process an id above 2^22.
    const { unreadable } = readSocketOwners(
      new Map([
        ['n1', process.pid],
        ['n2', 2 ** 22 + 1],
      ]),
    )
    expect(new Set(unreadable.map(({ id, uid }) => `${id} ${uid}`))).toEqual(new Set([`n1 ${process.geteuid?.()}`]))
  })
})
