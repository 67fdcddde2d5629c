/** The entry of the page's script. */
import './page.css'
import './layout.css'
import { render } from 'preact'
import { App } from './App.tsx'
import { LabClient } from './lab-client.ts'
import { readPageData } from './page-data.ts'

void readPageData().then((data) => {
  const client = new LabClient(data)
  const scheme = matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'
  document.documentElement.dataset.scheme = scheme
  client.setScheme(scheme)
  const openLink = (): void => client.openLink(location.hash.slice(1))
  addEventListener('hashchange', openLink)
  openLink()
  render(<App client={client} />, document.getElementById('app') as HTMLElement)
  // For the browser's console, tests and benchmarks.
  Object.assign(globalThis, { splitbrain: client })
})
