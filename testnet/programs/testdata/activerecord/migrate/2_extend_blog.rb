class ExtendBlog < ActiveRecord::Migration[6.1]
  def change
    rename_table :labels, :tags
    create_join_table :articles, :tags
    rename_column :articles, :day, :published_on
    add_column :articles, :rating, :float
    add_index :articles, %i[status published_on], order: {published_on: :desc}
    add_check_constraint :articles, "status >= 0", name: "status_check"
    change_column_default :articles, :featured, from: false, to: true
    change_column_null :tags, :name, false
    reversible { |to| to.up { change_column :articles, :comments_count, :bigint } }
  end
end
