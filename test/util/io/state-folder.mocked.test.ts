import { expect, it, vi } from 'vitest'
import { stateFolder } from '../../../src/util/io/state-folder.ts'

// Make `homedir` throw, as it does for a uid without a passwd entry, which can happen in a container.
vi.mock(import('node:os'), async (original) => ({
  ...(await original()),
  homedir: () => {
    throw new Error('A system error occurred: uv_os_homedir returned ENOENT (no such file or directory)')
  },
}))

it('a user without a home directory still gets a state folder path', () => {
  expect(stateFolder({})).toBe('/.local/state/splitbrain')
  expect(stateFolder({ XDG_STATE_HOME: '/state' })).toBe('/state/splitbrain')
})
