export interface Box {
  x: number;
  y: number;
  width: number;
  height: number;
}

/**
 * Divides a box among positive sizes in descending order, into tiles that are as square as possible. It fills strips
 * along the shorter side, and starts a new strip when another tile would make the present one worse.
 */
export function squarify(sizes: number[], whole: Box): Box[] {
  const scale = (whole.width * whole.height) / sizes.reduce((sum, size) => sum + size, 0);
  const areas = sizes.map((size) => size * scale);
  const tiles: Box[] = [];
  let { x, y, width, height } = whole;
  while (tiles.length < areas.length) {
    const side = Math.min(width, height);
    const rest = areas.slice(tiles.length);
    let length = 1;
    while (
      length < rest.length &&
      worstRatio(rest.slice(0, length + 1), side) <= worstRatio(rest.slice(0, length), side)
    )
      length++;
    const strip = rest.slice(0, length);
    const thickness = strip.reduce((sum, area) => sum + area, 0) / side;
    const isColumn = width >= height;
    let offset = 0;
    for (const area of strip) {
      const extent = area / thickness;
      tiles.push(
        isColumn
          ? { x, y: y + offset, width: thickness, height: extent }
          : { x: x + offset, y, width: extent, height: thickness },
      );
      offset += extent;
    }
    if (isColumn) [x, width] = [x + thickness, width - thickness];
    else [y, height] = [y + thickness, height - thickness];
  }
  return tiles;
}

function worstRatio(strip: number[], side: number): number {
  const square = (strip.reduce((sum, area) => sum + area, 0) / side) ** 2;
  return Math.max(...strip.map((area) => Math.max(square / area, area / square)));
}
