/** Tests the login of an application through the built command, beside a service that only has to run. */

import { copyFileSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { unpacked } from '../../../report/packed-data.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const SERVICE = `ports: { client: 17080 }
nodes: 1
env: { HOST: "{real}", PORT: "{port.client}" }
start: [node, ./orders-app.mjs]
`
const HEADERS = 'headers: { X-Key: "{KEY}", Authorization: "Bearer {token}" }'
const HTTP_READ = `{ request: "GET /shelves/{SHELF}", pages: none, ${HEADERS} }`
const labOf = (password: string, read: string, steps: readonly string[]): string => `---
mode: ./service.yaml
app:
  setup: node login-app.mjs setup
  start: node login-app.mjs
  copies: 2
  rate: 10/s
  login:
    - request: POST /login
      headers: { X-Key: "{KEY}" }
      body: '{"password": "${password}"}'
      keep: { token: $.token }
    - { command: 'echo seeded >> seeds.txt; touch $PORT.txt; echo SHELF=$PORT', once: true }
  write: { request: "POST /shelves/{SHELF}/{id}", ${HEADERS} }
  read: ${read}
---
~~~lab
${steps.join('\n')}
~~~
`

/** `leaks` are the places that show a secret. All secrets of the fixture begin with "hush". */
async function run(lab: string) {
  const dir = freshFolder()
  for (const file of ['orders-app.mjs', 'login-app.mjs']) copyFileSync(join(ROOT, 'test/fixtures', file), join(dir, file))
  writeFileSync(join(dir, 'service.yaml'), SERVICE)
  writeFileSync(join(dir, 'lab.md'), lab)
  const flags = ['--folder', 'out/runs', '--report', 'out/report', '--reporter', 'verbose', '--with-logs']
  const { code, out, err } = await runBuilt(['run', 'lab.md', ...flags], '', dir)
  writeFileSync(join(dir, 'out/screen.txt'), out + err)
  const read = (file: string): string => unpacked(readFileSync(join(dir, file), 'utf8'))
  const files = readdirSync(join(dir, 'out'), { recursive: true, encoding: 'utf8' }).map((file) => join('out', file))
  const leaks = files.filter((file) => statSync(join(dir, file)).isFile() && read(file).includes('hush')).map((file) => basename(file))
  const page = files.filter((file) => file.endsWith('.html')).map(read)
  const [suite] = JSON.parse(read('out/report/result.json')).suites
  return { code, output: out + err, suite, read, page: page.join(), leaks: [...new Set(leaks)].sort() }
}

describe.runIf(process.platform === 'linux')('a login', { timeout: 200_000 }, () => {
  it('outlasts restarts of two copies, seeds once, and shows its secrets only in the raw logs', async () => {
    const { code, output, suite, read, page, leaks } = await run(
      labOf('hush-password', HTTP_READ, [
        ...['> write via=a1', '> write via=a2', '> restart a1', '> write via=a1', '> stderr a1'],
        ...['> load start rate=max', '> wait 1s', '> load stop'],
        ...['> exec echo echo > bug.txt', '> write', 'unknown http-500: failed for session=SECRET Bearer SECRET'],
      ]),
    )
    expect(code, output).toBe(0)
    expect(suite.writeCounts).toMatchObject({ lost: 0, doubled: 0 })
    expect(read('seeds.txt')).toBe('seeded\n')
    expect(suite.operations.ok).toBeLessThan(10 + (10 * suite.ms) / 1000)
    expect(page).toContain('issued SECRET SECRET')
    expect(leaks).toEqual(['a1.log', 'a2.log'])
  })

  it('gives its values to a read that is a command', async () => {
    const { code, output } = await run(labOf('hush-password', `{ command: 'test "$KEY" = {KEY} && cat {SHELF}.txt' }`, ['> write']))
    expect(code, output).toBe(0)
  })

  it('that is refused at the start is an error of the environment, which quotes the answer', async () => {
    const { code, output, leaks } = await run(labOf('hush-wrong', HTTP_READ, ['> write']))
    expect([code, leaks]).toEqual([3, ['a1.log']])
    expect(output).toContain('no user has {"password": "SECRET"}')
  })
})
