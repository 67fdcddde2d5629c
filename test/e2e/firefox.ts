/**
 * Starts an installed Firefox, and keeps it off the network. Puppeteer drives it over WebDriver BiDi. Playwright cannot, since it needs the
 * command `emulation.setMediaFeaturesOverride`, which Firefox ESR 153 lacks.
 */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { type Browser, launch } from 'puppeteer-core'
import { afterAll, beforeAll, expect } from 'vitest'
import { describeWith, findFirefox } from '../needs.ts'

/** Turns off the services that Puppeteer's profile leaves on. */
const OFFLINE = {
  'network.dns.disabled': true,
  'network.trr.mode': 5,
  'network.captive-portal-service.enabled': false,
  'services.settings.server': 'data:,#remote-settings-dummy/v1',
  'browser.region.network.url': '',
  'browser.topsites.contile.enabled': false,
  'dom.push.connection.enabled': false,
  'extensions.systemAddon.update.enabled': false,
}
/** No message glides, and a test may read the clipboard. */
const CALM = { 'ui.prefersReducedMotion': 1, 'dom.events.testing.asyncClipboard': true }

function throughProxy(port: number) {
  const schemes = ['http', 'ssl'].flatMap((scheme) => [
    [`network.proxy.${scheme}`, '127.0.0.1'],
    [`network.proxy.${scheme}_port`, port],
  ])
  return {
    ...Object.fromEntries(schemes),
    'network.proxy.type': 1,
    'network.proxy.failover_direct': false,
    'network.proxy.allow_bypass': false,
  }
}

/** A request that Firefox makes nevertheless ends at a proxy that passes nothing on, and fails the tests. */
export function describeInFirefox(name: string, define: (browserOf: () => Browser) => void): void {
  describeWith('firefox', name, () => {
    let browser: Browser
    const requests: string[] = []
    const proxy = createServer((socket) => {
      socket.on('error', () => {})
      socket.once('data', (bytes) => {
        requests.push(bytes.toString().split('\r\n')[0])
        socket.destroy()
      })
    })
    beforeAll(async () => {
      await once(proxy.listen(0, '127.0.0.1'), 'listening')
      browser = await launch({
        browser: 'firefox',
        defaultViewport: { width: 1280, height: 720 },
        executablePath: findFirefox(),
        extraPrefsFirefox: { ...OFFLINE, ...CALM, ...throughProxy((proxy.address() as AddressInfo).port) },
        // Without this variable, a released Firefox ignores `services.settings.server`.
        env: { ...process.env, MOZ_REMOTE_SETTINGS_DEVTOOLS: '1' },
      })
    })
    afterAll(async () => {
      await browser?.close()
      proxy.close()
      expect(requests).toEqual([])
    })
    define(() => browser)
  })
}
