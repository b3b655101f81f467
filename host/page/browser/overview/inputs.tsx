/** Sets the inputs of emulated boards, as `balsa node pin` and `balsa node analog` do. */
import { useState } from "preact/hooks";
import { order } from "./server.ts";

export function Inputs({ ids }: { ids: readonly number[] }) {
	const [answer, setAnswer] = useState("");
	const set = async (event: SubmitEvent) => {
		event.preventDefault();
		const fields = new FormData(event.target as HTMLFormElement, event.submitter);
		const level = fields.get("level");
		const signal = level ? { level: `${level}` } : { millivolts: `${Math.round(1000 * Number(fields.get("volts")))}` };
		setAnswer((await order("input", { node: `${fields.get("node")}`, pin: `${fields.get("pin")}`, ...signal })).text);
	};
	return (
		<form onSubmit={set}>
			<label>
				Board
				<select name="node">
					{ids.map((id) => (
						<option key={id}>{id}</option>
					))}
				</select>
			</label>
			<label>
				Pin <input name="pin" type="number" min="0" max="63" required defaultValue="0" />
			</label>
			<div class="buttons">
				<label>
					Volts <input name="volts" type="number" min="0" max="3.3" step="any" required defaultValue="0" />
				</label>
				<button type="submit">Set analog</button>
			</div>
			<div class="buttons">
				<button type="submit" name="level" value="0">
					Set low
				</button>
				<button type="submit" name="level" value="1">
					Set high
				</button>
			</div>
			<p role="status">{answer}</p>
		</form>
	);
}
