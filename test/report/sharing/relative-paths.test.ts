import { expect, test, vi } from 'vitest'
import { pathShortener } from '../../../src/report/sharing/relative-paths.ts'

test.each([
  ['/home/alice/shop', '/home/alice/shop/lab.md', 'lab.md'],
  ['/home/alice/shop', '/home/alice/labs/lab.md', '../labs/lab.md'],
  ['/srv/shop', '/home/alice/labs/lab.md', '~/labs/lab.md'],
])('from %s, the path %s does not name the user', (cwd, path, shown) => {
  vi.stubEnv('HOME', '/home/alice')
  using _cwd = vi.spyOn(process, 'cwd').mockReturnValue(cwd)
  expect(pathShortener([path])(`see ${path}`)).toBe(`see ${shown}`)
})
