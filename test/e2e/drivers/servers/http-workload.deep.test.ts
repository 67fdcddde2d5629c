/** Tests the writes over HTTP, their checks and `expect recovered` through the built command, with an application that misbehaves on request. */

import { copyFileSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'

const SERVICE = `ports: { client: 17080 }
nodes: 1
env: { HOST: "{real}", PORT: "{port.client}" }
start: [node, ./orders-app.mjs]
`
const APP = `${SERVICE}app:
  start: node orders-app.mjs
  copies: 2
  write: POST /orders/{id}
  read: { request: GET /orders, within: 2s, pages: none }
`
const bug = (name: string): string => `> exec echo ${name} > orders.txt.bug`

async function runLab(service: string, steps: readonly string[]): Promise<{ code: number | null; out: string; dir: string }> {
  const dir = freshFolder()
  copyFileSync(new URL('../../../fixtures/orders-app.mjs', import.meta.url), join(dir, 'orders-app.mjs'))
  writeFileSync(join(dir, 'mine.yaml'), service)
  writeFileSync(join(dir, 'lab.md'), `---\nmode: ./mine.yaml\n---\n# Orders\n\n\`\`\`lab\n${steps.join('\n')}\n\`\`\`\n`)
  const { code, out, err } = await runBuilt(['run', 'lab.md', '--json', 'result.json'], '', dir)
  return { code, out: out + err, dir }
}

describe.runIf(process.platform === 'linux').concurrent('writes over HTTP', () => {
  it('count as recovered only if all succeed, through every copy', async () => {
    const { code, out, dir } = await runLab(APP, [
      '> load start rate=100/s timeout=10s',
      bug('broken-a2'),
      '> expect recovered within 1s',
      'fail expected: *a2 answers 500 (*read-only transaction*',
      bug('pool'),
      '> expect not recovered within 1s',
      bug('hang'),
      '> sleep a2',
      '> wait 300ms',
      '> expect recovered within 500ms',
      'fail expected: *a1 *',
      bug('none'),
      '> kill a1,a2',
      '> write',
      'fail unreachable*',
      '> restart a1',
      '> expect recovered within 20s',
    ])
    expect(code, out).toBe(0)
    expect(out).toMatch(/nothing-lost: valid.*no-duplicates: valid.*users saw an outage of .*found the database/s)
    expect(JSON.parse(readFileSync(join(dir, 'result.json'), 'utf8')).suites[0].outage).toMatchObject({ hasEnded: true })
  })

  it('may arrive late, but not twice or never', async () => {
    const { code, out } = await runLab(APP, [
      '> expect nothing-lost',
      'unknown expected: *no write was acknowledged*',
      bug('late'),
      '> write timeout=20s',
      '> expect nothing-lost',
      '> expect no-duplicates',
      '> read',
      '1',
      bug('twice'),
      '> write via=a2 timeout=20s',
      'unknown http-503*',
      '> expect not no-duplicates',
      ...[
        bug('forget'),
        '> write timeout=20s',
        '> kill a2',
        '> expect nothing-lost',
        'unknown expected: *missing from a read, but may still arrive*',
      ],
      '> recover',
      '> expect not nothing-lost',
    ])
    expect(code, out).toBe(0)
    expect(out).toMatch(/nothing-lost: invalid.*no-duplicates: invalid/s)
  })

  it.each([
    ['a restarted copy', 'request: GET /remembered'],
    ['a command', 'command: "cat orders.txt; cat lost.txt >&2"'],
  ])('are lost if only the memory has them, as %s shows', async (_, read) => {
    const service = APP.replace('copies: 2', 'copies: 1').replace(/read: .*/, `read: { ${read}, within: 300ms }`)
    const { code, out } = await runLab(service, [
      '> write timeout=20s',
      '> write timeout=20s',
      '> exec cp orders.txt lost.txt; head -1 lost.txt > orders.txt',
      '> expect nothing-lost',
    ])
    expect(code, out).toBe(1)
    expect(out).toMatch(/1 of 2 acknowledged writes is lost/)
  })

  it('go to a service without a client program, whose read may take one id', async () => {
    const { code, out } = await runLab(`${SERVICE}write: POST /orders/{id}\nread: { request: "GET /orders/{id}", within: 500ms }\n`, [
      '> load start rate=50/s',
      '> expect acked >= 5 within 20s',
      '> load stop',
      '> expect nothing-lost',
      '> expect no-duplicates',
      'unknown expected: *the read fetches only one id*',
      bug('forget'),
      '> write timeout=20s',
      '> expect not nothing-lost',
    ])
    expect(code, out).toBe(0)
    expect(out).toMatch(/not checked: writes that were applied twice/)
  })
})
