#!/usr/bin/python3
"""Subsets the pages' fonts from the distribution's packages (all SIL OFL 1.1): make_fonts.py FOLDER

Each face is split into subsets. A browser always fetches the first, and the others only for a page
that uses one of their characters (unicode-range). fonts.css lists the generated subsets. A face whose
package is missing is skipped, and the pages fall back to system fonts.
"""
import os
import pathlib
import sys

from fontTools import subset
from fontTools.ttLib import TTFont
from fontTools.varLib import instancer

FONT_ROOT = pathlib.Path(os.environ.get("FONTS", "/usr/share/fonts"))

WESTERN = "20-7E A0 A3 A9 AB B7 BB BF-FF 152-153 2013-2014 2018-201E 2026 20AC 2212"
CAPITALS = "20-60 C0-DE 2013 2019 2026"
CENTRAL = "100-151 154-17F 218-21B"
VIETNAMESE = "1A0-1B0 1EA0-1EF9"
WORLD = VIETNAMESE + " 384-3CE 400-45F 490-491"


def limit_weights(font):
    """Limits Inter to the weights in use and pins the optical size axis of version 4."""
    axes = {axis.axisTag for axis in font["fvar"].axes}
    return instancer.instantiateVariableFont(font, {"wght": (400, 800)} | ({"opsz": 14} if "opsz" in axes else {}))


def with_lining_figures(font):
    """Makes lining figures the default. Vollkorn's old-style 1 looks like I in a price."""
    gsub = font["GSUB"].table
    lining = {}
    for feature in gsub.FeatureList.FeatureRecord:
        if feature.FeatureTag == "lnum":
            for index in feature.Feature.LookupListIndex:
                for table in gsub.LookupList.Lookup[index].SubTable:
                    lining.update(getattr(table, "ExtSubTable", table).mapping)
    for table in font["cmap"].tables:
        for digit in range(0x30, 0x3A):
            if digit in table.cmap:
                table.cmap[digit] = lining.get(table.cmap[digit], table.cmap[digit])
    return font


# Family, weights, file (Debian 12|Debian 13), preparation function, and subsets (name, code points,
# features).
FACES = [
    ("Inter", "400 800", "truetype/inter-vf/Inter-roman.var.ttf|truetype/inter-vf/InterVariable.ttf", limit_weights,
     [("inter", WESTERN, "kern tnum"), ("inter-central", CENTRAL, ""), ("inter-world", VIETNAMESE, "")]),
    ("Vollkorn", "400", "truetype/vollkorn/Vollkorn-Regular.ttf", with_lining_figures,
     [("vollkorn", WESTERN, "kern"), ("vollkorn-central", CENTRAL, ""), ("vollkorn-world", WORLD, "")]),
    ("Arapey Black", "400", "opentype/arapey/Arapey-Black-Display.otf|truetype/vollkorn/Vollkorn-Black.ttf", None,
     [("arapey", WESTERN, "kern"), ("arapey-central", CENTRAL, ""), ("arapey-world", VIETNAMESE, "")]),
    ("Bebas Neue", "400", "opentype/bebas-neue/BebasNeue-Bold.otf", None,
     [("bebas", CAPITALS, "kern"), ("bebas-central", CENTRAL, ""), ("bebas-world", WORLD, "")]),
]


def write_subset(source, code_points, features, target):
    options = subset.Options(flavor="woff2", layout_features=features.split(), hinting=False, desubroutinize=True)
    options.notdef_outline = True
    font = subset.load_font(source, options)
    subsetter = subset.Subsetter(options)
    subsetter.populate(unicodes=subset.parse_unicodes(code_points.replace(" ", ",")))
    subsetter.subset(font)
    subset.save_font(font, target, options)


def main(folder):
    out = pathlib.Path(folder)
    out.mkdir(parents=True, exist_ok=True)
    rules = []
    for family, weight, files, prepare, parts in FACES:
        file = next((FONT_ROOT / file for file in files.split("|") if (FONT_ROOT / file).exists()), None)
        if file is None:
            print(f"no {family}: {FONT_ROOT}/{files} is missing; the pages fall back to system fonts")
            continue
        prepared = out / "prepared"
        font = TTFont(file)
        (prepare(font) if prepare else font).save(prepared)
        for index, (name, code_points, features) in enumerate(parts):
            write_subset(str(prepared), code_points, features, str(out / f"{name}.woff2"))
            ranges = "unicode-range: " + ", ".join("U+" + each for each in code_points.split()) + "; "
            rules.append(f'@font-face {{ font-family: "{family}"; font-weight: {weight}; font-display: swap; '
                         f'{ranges if index else ""}src: url(./{name}.woff2) format("woff2"); }}')
        prepared.unlink()
    (out / "fonts.css").write_text("\n".join(rules) + "\n")


if __name__ == "__main__":
    main(sys.argv[1])
