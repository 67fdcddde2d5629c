/** The CSS of a trace view, beside that of its diagram. The script adds the class `live`; without it, every row is shown whole. */

export const TRACE_STYLES = `.trace{--mid:12px}
.strip{display:block;width:calc(100% - 52px);margin:6px 8px 0 44px;overflow:visible}.live .strip{cursor:pointer}svg.strip text{font-size:9px;fill:var(--faint)}.strip .tick{stroke-width:1}
.strip circle{fill:var(--ok-line)}.strip .witness{fill:var(--lit)}.strip .crash{fill:var(--text)}.strip .routine{fill:var(--plain)}.strip .violation{fill:var(--bad);stroke:var(--bad);stroke-width:2}
.cursor{stroke:var(--focus);stroke-width:2;pointer-events:none}
.trace-tools{display:flex;flex-wrap:wrap;gap:2px 10px;align-items:center;margin:2px 0 4px;font-size:.88em}.trace-tools button{font-size:1em;padding:0 10px}.trace-tools label:last-child{margin-left:auto}
.trace:not(:has(.show-routine:checked)) .routine{display:none}
.panes{display:flex;gap:10px;align-items:stretch}.diagram,.states{border:1px solid var(--line);border-radius:6px;overflow:auto;position:relative}
.diagram{flex:1;min-width:0;font-size:12.5px;line-height:17px}.states{flex:0 0 27%;padding:0 0 4px;font-size:12px;line-height:17px}
.live .diagram,.live .states{max-height:var(--pane-height,440px)}
.names,.rows{min-width:calc(var(--when) + var(--lanes) + 260px)}.live .row{cursor:pointer}
.row .when{padding:3px 4px 0 6px;font-size:11px;white-space:nowrap;display:flex;justify-content:space-between}.diagram .is-violation .spot i.across{border-top:3px solid var(--bad)}
.spot em{font:10.5px/13px system-ui,sans-serif;padding:0 2px;--halo:var(--row,var(--ground));text-shadow:0 0 2px var(--halo),0 0 2px var(--halo),0 0 3px var(--halo),1px 0 1px var(--halo),-1px 0 1px var(--halo)}.spot em.low{margin-top:8px}
.crash-step .main,.fault-step .main{color:var(--fault);font-weight:600}
.says{padding:3px 6px;overflow-wrap:anywhere;min-width:0}.main,.more,.source{display:block;unicode-bidi:isolate}.more,.source{font-size:11.5px;line-height:16px;color:var(--faint)}.more>span{margin-right:1.1em;unicode-bidi:isolate}.more .said{color:var(--text);font-weight:600}.more .unsent{color:var(--open)}
.live .row:not(.now) .main:not(.whole),.live .row:not(.now) .more{display:-webkit-box;-webkit-box-orient:vertical;-webkit-line-clamp:2;overflow:hidden}.live .row:not(.now) .more{-webkit-line-clamp:1}.live .row:not(.now) .source{display:none}.now .more>span{display:block}
.row{background:var(--row)}.row.routine .says{opacity:.7}.is-witness,.is-violation{--row:var(--lit-fill)}.diagram .is-witness .spot i{color:var(--lit)}.diagram .is-violation .spot i{color:var(--bad);font-size:18px}.is-violation .main{font-weight:600}
.flag{background:var(--bad);color:var(--ground);border-radius:4px;padding:0 6px;white-space:nowrap}.row.now,.row:target{outline:2px solid var(--focus);outline-offset:-2px}
.arrow.routine{opacity:.55}.diagram .arrow.near line{stroke-width:2.6}
.arrow[data-stamp] line{pointer-events:stroke;cursor:pointer}.diagram .arrow.before line{stroke-width:2.6}.diagram .arrow.after line{stroke-width:2.6;stroke-dasharray:1 4;stroke-linecap:round}.arrow.beside{opacity:.25}.diagram .arrow.chosen line{stroke-width:5}
.states h3{position:sticky;top:0;margin:0;padding:3px 8px;height:24px;font-size:13px;background:var(--panel);border-bottom:1px solid var(--line)}
.states p{margin:0;padding:4px 8px;border-bottom:1px solid var(--line);color:var(--faint);overflow-wrap:anywhere}.states p.acts{box-shadow:inset 3px 0 var(--focus)}.states strong{color:var(--text);font-size:13px;margin-right:.3em}
.states span{display:inline-block;margin-right:.5em;unicode-bidi:isolate}.states b{color:var(--text);font-weight:500}.states .changed{background:var(--changed);color:var(--text);border-radius:3px;padding:0 3px}.states .changed b{font-weight:700}
.states button{padding:0 5px;font-size:1em;line-height:15px}
.caption{margin:.2rem 0}
@media (max-width:900px){.panes{flex-direction:column}.diagram,.states{flex:none}.live .states{max-height:260px}}
@media (max-width:700px){.diagram{--lanes:min(var(--width),42vw)}.diagram :is(.names,.rows,.row){grid-template-columns:0 var(--lanes) minmax(0,1fr);min-width:0}.row .when{visibility:hidden}.diagram .spot em{display:none}.names{font-size:10px}}
@media print{.live .diagram,.live .states{max-height:none}.trace-tools{display:none}.row{break-inside:avoid}}`
