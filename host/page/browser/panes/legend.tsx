/** Small marks around the origin, and the line that explains them. After its first move, each path is relative. */
export const CROSS = "M-4-4l8 8m0-8l-8 8";
export const SQUARE = "M-5-5h10v10h-10z";
export const POINTER = "M0-4l5 7h-10z";

export function circle(radius: number): string {
	return `M${-radius} 0a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0`;
}

export type Mark = readonly [label: string, className: string, path: string];

export function Legend({ marks }: { marks: readonly Mark[] }) {
	return (
		<ul class="legend">
			{marks.map(([label, className, path]) => (
				<li key={label}>
					<svg viewBox="-7 -7 14 14" aria-hidden="true">
						<path class={className} d={path} />
					</svg>
					{label}
				</li>
			))}
		</ul>
	);
}
