/**
 * Runs the HTTP example of the guide to service files as it is printed, and once with the command that must lose its write. Also compares
 * the printed exchange with a client program to a real one.
 */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { freshFolder, ROOT, runBuilt } from './built-cli-runner.ts'

const sections = readFileSync(join(ROOT, 'docs/guides/service.md'), 'utf8').split(/^## /m)
const section = sections.find((text) => text.startsWith('An HTTP server'))
const [service, server, commands] = [...section.matchAll(/```\w+\n([\s\S]*?)```/g)].map(([, text]) => text)

async function outcomeOf(yaml, typed) {
  const dir = freshFolder()
  writeFileSync(join(dir, 'orders.yaml'), yaml)
  writeFileSync(join(dir, 'orders.mjs'), server)
  const lab = `---\nmode: ./orders.yaml\n---\n~~~lab\n${typed}~~~\n`
  const { code, out, err } = await runBuilt(['run', '-', '--json', '-'], lab, dir)
  expect(out, err).not.toBe('')
  return { code, ...Object.fromEntries(JSON.parse(out).suites[0].checks.map(({ name, verdict }) => [name, verdict])) }
}

describe.runIf(process.platform === 'linux')('the HTTP server of the guide', () => {
  test('keeps its write through a restart', async () => {
    expect(await outcomeOf(service, commands)).toMatchObject({ code: 0, 'nothing-lost': 'valid', 'no-duplicates': 'valid' })
  })

  test('loses its write in a wipe', async () => {
    // By default each check waits 10 s for a missing write.
    const impatient = service.replace('pages: none', 'pages: none, within: 500ms')
    const outcome = await outcomeOf(impatient, commands.replace('> restart', '> wipe n1\n> restart'))
    expect(outcome).toMatchObject({ code: 1, 'nothing-lost': 'invalid' })
  })
})

test.runIf(process.platform === 'linux')('a client program gets the printed request, and the printed response is accepted', async () => {
  const page = readFileSync(join(ROOT, 'docs/guides/service-file.md'), 'utf8')
  const [, command, request, response] = /`(put [^`]+)` at the prompt.*\n\n```text\n→ (.+)\n← (.+)\n/.exec(page)
  const dir = freshFolder()
  const client = ['sh', '-c', `while read -r line; do echo "$line" >> requests.jsonl; echo '${response}'; done`]
  const start = ['node', '-e', 'require("net").createServer().listen(process.argv[2], process.argv[1])', '{real}', '{port.client}']
  writeFileSync(join(dir, 'silent.yaml'), JSON.stringify({ nodes: 2, ports: { client: 17001 }, start, client }))

  const { out, err } = await runBuilt(['--mode', './silent.yaml'], `${command} timeout=30s\n`, dir)

  expect(out.split('\n'), err).toContain('ok')
  const [received] = readFileSync(join(dir, 'requests.jsonl'), 'utf8').split('\n')
  const { address, timeout_ms, ...fixed } = JSON.parse(request)
  expect([typeof address, typeof timeout_ms]).toEqual(['string', 'number'])
  expect(JSON.parse(received)).toEqual({ ...fixed, address: expect.stringMatching(/^127\.[\d.]+:\d+$/), timeout_ms: expect.any(Number) })
})
