export { ProbeTraffic } from '../../../events/causality/probe-traffic.ts'
