import Basics
import Testing

@Suite struct ColumnTests {
    @Test func columnsLineUpDespiteColorsAndShortRows() {
        let red = "\u{1b}[31mdown\u{1b}[0m"
        let lines = alignedColumns([["STATE", "SCORE", "NOTE"], [red, "5", ""], ["up"]], rightAligned: 1..<2)
        #expect(lines == ["STATE  SCORE  NOTE", red + "       5", "up"])
    }
}
