import { once } from 'node:events'
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { connect } from 'node:net'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { describe, expect, onTestFinished, test } from 'vitest'
import { embedScripts } from '../../../../src/build/embedded-scripts.mjs'
import { MAX_LOG_BYTES } from '../../../../src/drivers/servers/process/program-runner.ts'
import type { ServerHost, ServerSystem } from '../../../../src/drivers/servers/types.ts'
import { OPEN_LINK } from '../../../../src/network/types.ts'
import { processStat } from '../../../../src/util/io/procfs.ts'
import { isAlive } from '../../../cluster/is-alive.ts'
import { openToys, privateFolder, TOY_TREE, type ToyOptions, type Toys } from '../../../drivers/servers/toy-servers.ts'
import { start } from '../../../start.ts'
import { until } from '../../../wait.ts'

async function open(options?: ToyOptions): Promise<Toys> {
  const toys = await openToys(options)
  onTestFinished(() => toys.close())
  return toys
}

const shell = (script: string): Pick<ServerSystem, 'command'> => ({ command: () => ({ argv: ['sh', '-c', script] }) })
const isStopped = (pid: number): boolean => processStat(pid)?.state === 'T'
const permissionsOf = (path: string): number => statSync(path).mode & 0o777

describe.runIf(process.platform === 'linux')('the server driver', () => {
  test('sleep, wake and kill reach children in other sessions and a daemon, and no other server', async () => {
    const { cluster, pidsOf } = await open({ nodes: 2 })
    const [first, second] = [pidsOf('n1'), pidsOf('n2')]
    await cluster.sleep(['n1'])
    expect([...first, ...second].filter(isStopped)).toEqual(first)
    await cluster.wake(['n1'])
    expect(first.filter(isStopped)).toEqual([])
    await cluster.sleep(['n1'])
    await cluster.kill(['n1'])
    expect([...first, ...second].filter(isAlive)).toEqual(second)
  })

  test('no child escapes a kill while the server keeps forking', async () => {
    const forking = `(while :; do setsid sleep 600 & echo $! >> forked; sleep 0.002; done) &\n${TOY_TREE}`
    const { cluster, host } = await open({ system: () => shell(forking) })
    const file = join(host.dirOf('n1'), 'forked')
    const forked = (): number[] => (existsSync(file) ? readFileSync(file, 'utf8').trim().split('\n').map(Number) : [])
    await until('it has forked', () => forked().length > 10)
    await cluster.kill(['n1'])
    expect(forked().filter(isAlive)).toEqual([])
  })

  test('a crash is reported, and takes the children along', async () => {
    const { cluster, pidsOf, events } = await open()
    process.kill(cluster.pids().get('n1') as number, 'SIGKILL')
    await until('the exit is reported', () => events.some(({ type }) => type === 'exit'))
    expect(cluster.lastExit('n1')).toMatchObject({ reason: 'crashed', why: expect.stringContaining('SIGKILL') })
    expect(pidsOf('n1').filter(isAlive)).toEqual([])
  })

  test('restart keeps the folder, and wipe empties it', async () => {
    const wasEmpty: boolean[] = []
    const { cluster } = await open({
      system: () => ({ refusesRoot: true, onReady: async (_id, { isEmpty }) => void wasEmpty.push(isEmpty) }),
    })
    await cluster.restart(['n1'])
    await cluster.wipe(['n1'])
    await cluster.restart(['n1'])
    expect(wasEmpty).toEqual([true, false, true])
  })

  test('a server that exits at its start shows its log, and ends the waits of the others', async () => {
    const runDir = privateFolder()
    const system = (host: ServerHost): Partial<ServerSystem> => ({
      ...shell('echo "bad line 3" >&2; exit 7'),
      prepare: async (id) => (id === 'n1' ? host.waitUntil('ever', () => false, 600_000) : undefined),
    })
    await expect(openToys({ nodes: 2, runDir, system })).rejects.toThrow(/^n2 did not start: it ended with exit code 7.*\n +‹ bad line 3$/)
    expect(existsSync(join(runDir, 'data'))).toBe(false)
  })

  test('a server that never becomes ready, and a tool that fails, show their logs', async () => {
    const neverReady = (): Partial<ServerSystem> => ({ readyTimeoutMs: 1_000, isReady: async () => false })
    await expect(openToys({ system: neverReady })).rejects.toThrow(/timed out after 1 s.*\n +‹ toy starts/)
    const { host } = await open()
    await expect(host.run('n1', { argv: ['sh', '-c', 'echo no space; exit 2'] })).rejects.toThrow(/exit code 2.*\n +‹ no space/)
    await expect(host.run('n1', { argv: ['sleep', '600'] }, { timeoutMs: 50 })).rejects.toThrow('did not finish within')
    await expect(host.writeFile('n1', '../outside', '')).rejects.toThrow('outside the folder of n1')
  })

  test('the relay refuses calls to a starting member until it answers its peers', async () => {
    const refusals: boolean[] = []
    const isRefused = (host: ServerHost): Promise<boolean> => {
      const socket = connect(host.front('n1', 'client'))
      const refused = once(socket, 'connect').then(
        () => false,
        (error: NodeJS.ErrnoException) => error.code === 'ECONNREFUSED',
      )
      return refused.finally(() => socket.destroy())
    }
    const { host } = await open({ system: (given) => ({ answersPeers: async () => refusals.push(await isRefused(given)) === 2 }) })
    expect([...refusals, await isRefused(host)]).toEqual([true, true, false])
  })

  test('a flooded log stays within its limit, and keeps its end', async () => {
    const flood = `yes 'a line of the flood' | head -c ${MAX_LOG_BYTES + 1_000_000}\n${TOY_TREE}`
    const { cluster, runDir } = await open({ system: () => shell(flood) })
    await until('the last line is logged', () => cluster.stderr('n1').includes('toy starts'))
    expect(statSync(join(runDir, 'nodes', 'n1.log')).size).toBeLessThanOrEqual(MAX_LOG_BYTES)
  })

  test.each(['off', 'on'])(
    'with keep-data=%s, a server that refuses root runs from a private folder and leaves nothing else',
    async (keep) => {
      const toys = await open({ settings: { 'keep-data': keep }, system: () => ({ refusesRoot: true }) })
      const { runDir, host, cluster } = toys
      const [dir, pids] = [host.dirOf('n1'), toys.pidsOf('n1')]
      await until('the start is logged', () => cluster.stderr('n1') !== '')
      expect(cluster.stderr('n1')).toMatch(/toy starts as [1-9]/)
      expect([runDir, dir, join(runDir, 'password')].map(permissionsOf)).toEqual([0o700, 0o700, 0o600])
      expect(readFileSync(join(runDir, 'password'), 'utf8').trim()).toBe(host.password)
      await toys.close()
      expect(pids.filter(isAlive)).toEqual([])
      expect(existsSync(join(runDir, 'data', 'n1', 'pids'))).toBe(keep === 'on')
      expect(existsSync(dirname(dir))).toBe(keep === 'on' && dir.startsWith(runDir))
      expect(readdirSync(join(runDir, 'nodes'))).toContain('n1.log')
    },
  )

  test('the run ends with the signal of the system, even for a sleeping server', async () => {
    const toys = await open({ system: () => ({ stopSignal: 'SIGTERM', ...shell(`trap 'echo clean end; exit' TERM\n${TOY_TREE}`) }) })
    await toys.cluster.sleep(['n1'])
    await toys.close()
    expect(toys.cluster.stderr('n1')).toContain('clean end')
  })

  test('the shared memory of a killed server is removed at the end', async () => {
    const toys = await open({ system: () => ({ refusesRoot: true }) })
    const { stdout } = await toys.host.run('n1', { argv: ['ipcmk', '--shmem', '64', '--mode', '0600'] })
    const isListed = (): boolean => new RegExp(`^ *\\S+ +${/\d+/.exec(stdout)?.[0]} `, 'm').test(readFileSync('/proc/sysvipc/shm', 'utf8'))
    expect(isListed()).toBe(true)
    await toys.close()
    expect(isListed()).toBe(false)
  })

  test.each([
    ['pair', false],
    ['real', true],
  ] as const)('a member that dials the %s address of another: bypass reported is %s', async (kind, isLeak) => {
    const system = (host: ServerHost): Partial<ServerSystem> => ({
      prepare: async (id) => (id === 'n2' ? host.whenReady('n1') : undefined),
      isReady: async (id) => existsSync(join(host.dirOf(id), 'ready')),
      command: (id) => {
        const target = JSON.stringify(kind === 'real' || id === 'n1' ? host.real('n1', 'client') : host.pair('n2', 'n1', 'client'))
        const ready = "() => fs.writeFileSync('ready', '')"
        const code =
          id === 'n1' ? `net.createServer((s) => s.write('hi')).listen(${target}, ${ready})` : `net.connect(${target}).on('data', ${ready})`
        return { argv: [process.execPath, '-e', code] }
      },
    })
    const { driver, cluster } = await open({ nodes: 2, system })
    // The connection is gone by the time of the verdict, so only the check after the start can have seen it.
    await cluster.kill(['n2', 'n1'])
    expect(await driver.verdictCaveat()).toBeNull()
    await driver.network.apply([{ from: 'n1', to: 'n2', rules: { ...OPEN_LINK, cut: true } }])
    expect(await driver.verdictCaveat()).toEqual(
      isLeak ? { voidsValid: true, text: expect.stringContaining('n2 is connected to n1') } : null,
    )
  })

  test.each(['SIGKILL', 'SIGINT'] as const)(
    'after %s of the lab while a server is asleep, no process and no data are left',
    async (signal) => {
      const runDir = privateFolder()
      const outfile = join(runDir, 'lab.mjs')
      const entry = fileURLToPath(new URL('../../../drivers/servers/toy-lab-program.ts', import.meta.url))
      // Define `require`, as the product's bundles do, because execa's dependencies are CommonJS.
      const banner = { js: "import{createRequire as makeRequire}from'node:module';const require=makeRequire(import.meta.url);" }
      await build({
        entryPoints: [entry],
        outfile,
        bundle: true,
        plugins: [embedScripts],
        platform: 'node',
        format: 'esm',
        banner,
        logLevel: 'error',
      })
      const lab = start(process.execPath, [outfile, runDir], { stdio: ['ignore', 'pipe', 'inherit'] })
      onTestFinished(() => void lab.kill('SIGKILL'))
      const [line] = await once(createInterface({ input: lab.stdout }), 'line')
      const { pids, dir } = JSON.parse(line) as { pids: number[]; dir: string }
      expect(pids.filter(isAlive)).toHaveLength(8)
      lab.kill(signal)
      await until('all is cleaned up', () => !pids.some(isAlive) && !existsSync(dirname(dir)) && !existsSync(join(runDir, 'data')))
    },
  )
})
