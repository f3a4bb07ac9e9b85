package collation

import (
	_ "embed"
	"strings"
	"sync"
)

// pinyinOrder has the Chinese characters of Unicode's basic plane in the order of CLDR 42;
// pinyin.sql makes it. The library's own order is older, and reads common names such as 沈
// otherwise.
//
//go:embed pinyin.txt
var pinyinOrder string

// firstPinyin begins a range of private code points, which the library orders by their numbers.
// They stand in for the characters of pinyinOrder.
const firstPinyin = 0xF0000

var pinyinPlaces = sync.OnceValue(func() map[rune]rune {
	places := map[rune]rune{}
	for _, r := range strings.ReplaceAll(pinyinOrder, "\n", "") {
		places[r] = firstPinyin + rune(len(places))
	}
	return places
})

// pinyinWords has the words in which CLDR gives a character another reading. It sorts just after a
// character with that reading: U+10FFFD weighs more than any letter that could follow.
var pinyinWords = strings.NewReplacer("重庆", "虫\U0010FFFD庆", "沈阳", "弞\U0010FFFD阳",
	"藏文", "銺\U0010FFFD文")

func respellPinyin(s string) string {
	places := pinyinPlaces()
	return strings.Map(func(r rune) rune {
		if place, ok := places[r]; ok {
			return place
		}
		return r
	}, pinyinWords.Replace(s))
}
